package dev.dcore.checks.guides;

import dev.dcore.node.Dcore;
import dev.dcore.node.JobQueue;
import java.util.Set;
import java.util.TreeSet;

/// Every acknowledged job runs to its end.
final class Mails implements Guide {
  record Mail(String to) {}

  private final Model model;
  private final Ledger jobs;
  private final Set<String> sent = new TreeSet<>();

  Mails(Model model) {
    this.model = model;
    jobs = model.ledger("job");
  }

  @Override
  public Program start(Reader reader) {
    JobQueue<Mail> mails = reader.dcore().queue("mails", Mail.class);
    Action deploy =
        reader.consumer(
            () ->
                mails.work(
                    (mail, _) -> {
                      model.work();
                      sent.add(mail.to());
                    }));
    return new Program(
        () -> {
          deploy.run();
          jobs.record(id -> Dcore.await(mails.put(new Mail(id))));
        },
        () -> jobs.awaitAll(sent));
  }
}
