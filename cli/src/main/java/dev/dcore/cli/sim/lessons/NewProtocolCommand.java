package dev.dcore.cli.sim.lessons;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Callable;
import javax.lang.model.SourceVersion;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore sim new`.
@Command(
    name = "new",
    description = {
      "Creates a Java source file with a complete protocol to start from.",
      "Run it with `dcore sim run FILE`."
    })
public final class NewProtocolCommand implements Callable<Integer> {
  private static final String EXTENSION = ".java";

  @Mixin private Output output = new Output();

  @Parameters(paramLabel = "FILE", description = "The file to create, such as Lease.java.")
  private Path file = Path.of("");

  @Option(
      names = "--from",
      paramLabel = "PROTOCOL",
      description =
          "The protocol to start from: lease (default), two-phase-commit, paxos, multi-paxos, "
              + "abd, chain, broadcast or phi-accrual.")
  private String from = "lease";

  @Override
  public Integer call() throws CommandFailed {
    String fileName = String.valueOf(file.getFileName());
    String name =
        fileName.endsWith(EXTENSION)
            ? fileName.substring(0, fileName.length() - EXTENSION.length())
            : fileName;
    if (!SourceVersion.isName(name) || name.contains(".")) {
      throw CommandFailed.usage(
          "\"" + name + "\" cannot name a Java class: use letters and digits, such as Lease.java");
    }
    Path target = file.resolveSibling(name + EXTENSION);
    String source = Starter.named(from).source(name);
    try {
      Files.writeString(target, source, StandardOpenOption.CREATE_NEW);
    } catch (FileAlreadyExistsException e) {
      throw new CommandFailed(target + " already exists: choose another name", e);
    } catch (IOException e) {
      throw new CommandFailed(target + " cannot be written: " + e, e);
    }
    return output.line(
        new JsonObject().with("file", target.toString()),
        _ ->
            "created "
                + target
                + "; run it with: dcore sim run "
                + Output.quoted(target.toString()));
  }
}
