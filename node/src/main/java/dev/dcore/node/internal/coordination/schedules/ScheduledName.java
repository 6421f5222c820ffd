package dev.dcore.node.internal.coordination.schedules;

import dev.dcore.io.coordinators.Election;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.io.coordinators.NotGranted;
import dev.dcore.kernel.errors.ErrorCode;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The name of the election that decides which instance runs a schedule. A name that a user has
/// chosen is both `text` and `unqualified`.
///
/// The default name of a Spring method is `application/bean.method`. An instance without an
/// application name, which a rolling upgrade may meet, uses the *unqualified* name `bean.method`.
/// The two kinds of instance therefore join different elections, and both winners could run the
/// method at once.
///
/// To prevent that, a new leader also acquires the unqualified election's *vacancy lock*. While
/// that lock is held, nobody can win the unqualified election. The lock is shared, so applications
/// with the same unqualified name do not block each other.
///
/// Invariant: the elections `text` and `unqualified` never have different leaders at the same time.
/// The exception is an instance whose access token has no permission for the unqualified name, and
/// which therefore cannot take the lock. Tokens issued to a single team usually lack this
/// permission, because it would let the team block other teams' methods.
///
/// @param text the full name
/// @param unqualified the method's name in an application that has none
public record ScheduledName(String text, String unqualified) {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledName.class);

  static final String ELECTION = "scheduled/";

  public ScheduledName {
    Candidacy.requireName(ELECTION + text);
    Candidacy.requireName(ELECTION + unqualified);
  }

  boolean isQualified() {
    return !text.equals(unqualified);
  }

  public String election() {
    return ELECTION + text;
  }

  public Election electionIn(LinearizableStore store) {
    Election mainElection = store.election(election());
    if (!isQualified()) {
      return mainElection;
    }
    return new Election() {
      @Override
      public Lock lock() {
        return mainElection.lock();
      }

      @Override
      public Grant lead(Duration timeout) throws KvStoreFailed, InterruptedException {
        Grant leadership = mainElection.lead(timeout);
        try {
          return new CombinedGrant(leadership, holdVacancy(store, timeout));
        } catch (Throwable e) {
          leadership.close();
          throw e;
        }
      }
    };
  }

  private Grant holdVacancy(LinearizableStore store, Duration timeout)
      throws KvStoreFailed, InterruptedException {
    try {
      return awaitVacancy(store.vacancy(ELECTION + unqualified), timeout);
    } catch (KvStoreFailed e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      // This instance may not lock the unqualified election, but it still needs a fencing token
      // that is higher than the previous leader's. The token of its own leadership may be too low,
      // because it was issued when this instance became a candidate. So lock an election that
      // nobody uses (`text` without the ELECTION prefix), only to obtain a new token.
      Grant substitute = store.vacancy(text).acquire(timeout);
      LOG.info(
          "{} may also run on instances that have no application name:"
              + " if there are any, add --write locks:{} to the token's grant",
          text,
          unqualified);
      return substitute;
    }
  }

  private Grant awaitVacancy(Lock vacancy, Duration timeout)
      throws KvStoreFailed, InterruptedException {
    try {
      return vacancy.acquire(Duration.ZERO);
    } catch (NotGranted e) {
      LOG.warn(
          "{} is waiting for all instances to leave the election {}, which those without an application name use: {}",
          text,
          unqualified,
          e.getMessage());
      return vacancy.acquire(timeout);
    }
  }

  /// A grant that is held only while both the leadership and the vacancy lock are held.
  private static final class CombinedGrant extends Grant {
    private final Grant leadership;
    private final Grant vacancy;

    CombinedGrant(Grant leadership, Grant vacancy) {
      this.leadership = leadership;
      this.vacancy = vacancy;
    }

    /// Returns the vacancy lock's token. That lock is acquired after the leadership, so its token
    /// is higher than that of any earlier leader in either election.
    @Override
    public long fencingToken() {
      return vacancy.fencingToken();
    }

    @Override
    public boolean held() {
      return leadership.held() && vacancy.held();
    }

    @Override
    public Duration remaining() {
      Duration first = leadership.remaining();
      Duration second = vacancy.remaining();
      return first.compareTo(second) < 0 ? first : second;
    }

    @Override
    public void onLoss(Runnable listener) {
      AtomicBoolean notified = new AtomicBoolean();
      Runnable once =
          () -> {
            if (!notified.getAndSet(true)) {
              listener.run();
            }
          };
      leadership.onLoss(once);
      vacancy.onLoss(once);
    }

    @Override
    public void disown() {
      leadership.disown();
      vacancy.disown();
    }

    @Override
    public void own() {
      leadership.own();
      vacancy.own();
    }

    @Override
    public void close() {
      vacancy.close();
      leadership.close();
    }
  }
}
