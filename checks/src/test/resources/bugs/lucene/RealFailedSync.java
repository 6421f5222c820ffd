import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.apache.lucene.document.StoredField;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.util.IOUtils;

/// Fails one sync of a writer with default settings, and tries three ways to continue. The disk's
/// part is imitated: the file whose sync failed is zeroed at the end, unless Lucene has deleted it.
class RealFailedSync {
  public static void main(String[] arguments) throws IOException {
    for (String reaction : List.of("commit", "close", "rollback")) {
      Path path = Files.createTempDirectory("index");
      try (FailingDirectory directory = new FailingDirectory(path)) {
        write(directory, reaction);
        if (directory.dropped != null) {
          Path file = path.resolve(directory.dropped);
          Files.write(file, new byte[(int) Files.size(file)]);
        }
        IO.println("files: " + Arrays.toString(directory.listAll()));
        try (DirectoryReader reader = DirectoryReader.open(directory)) {
          IO.println("after " + reaction + ", the index opens; documents: " + reader.numDocs());
        } catch (CorruptIndexException e) {
          IO.println("after " + reaction + ", the index is corrupt: " + e.getOriginalMessage());
        }
      } finally {
        IOUtils.rm(path);
      }
    }
  }

  static void write(FailingDirectory directory, String reaction) throws IOException {
    try (IndexWriter writer = new IndexWriter(directory, new IndexWriterConfig())) {
      writer.addDocument(List.of(new StoredField("id", 1)));
      writer.commit();
      writer.addDocument(List.of(new StoredField("id", 2)));
      try {
        writer.commit();
      } catch (IOException e) {
        IO.println(e + "; open: " + writer.isOpen() + ", tragedy: " + writer.getTragicException());
        switch (reaction) {
          case "commit" -> writer.commit();
          case "rollback" -> writer.rollback();
          default -> writer.close();
        }
      }
    }
  }

  static class FailingDirectory extends FilterDirectory {
    static final String SECOND_SEGMENT = "_1.cfs";
    boolean failed;
    String dropped;

    FailingDirectory(Path path) throws IOException {
      super(FSDirectory.open(path));
    }

    @Override
    public void sync(Collection<String> names) throws IOException {
      if (!failed && names.contains(SECOND_SEGMENT)) {
        failed = true;
        dropped = SECOND_SEGMENT;
        throw new IOException("cannot sync " + dropped);
      }
      super.sync(names);
    }

    @Override
    public void deleteFile(String name) throws IOException {
      super.deleteFile(name);
      if (name.equals(dropped)) {
        dropped = null;
      }
    }
  }
}
