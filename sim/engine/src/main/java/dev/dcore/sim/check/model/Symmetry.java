package dev.dcore.sim.check.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The model checker's symmetry reduction (Ip and Dill, "Better verification through symmetry",
/// 1996). States that differ only by a permutation of interchangeable nodes form an *orbit*, and
/// only one state per orbit is explored. The user does not declare the symmetry: it is assumed, and
/// verified during the search.
///
/// The *image* of a state or message is its counterpart under a permutation. The checker never
/// rewrites node ids inside a state, so it finds images by running the protocol. For example, take
/// the permutation that swaps n1 and n2. If n1 reaches state S on a message from n2, then the image
/// of S is the state that n2 reaches on the corresponding message from n1.
///
/// Each new step is therefore also run under every permutation, and three conditions are checked:
///
/// - The outcomes enable the same inputs, and send corresponding messages.
/// - Each state and message always has the same images.
/// - The properties agree on all images.
///
/// If these hold, each explored state behaves exactly like its images (they are bisimilar).
/// Otherwise this class throws [Refuted], and the search restarts without the offending
/// permutation. In the code, `g` and `h` are indexes of permutations.
final class Symmetry {
  /// Maximum number of permutations, enough for five symmetric nodes. Each new step and property
  /// evaluation is repeated once per permutation.
  private static final int PERMUTATIONS_MAX = 120;

  /// The estimated memory overhead of one cached step, or of one array of images, not counting the
  /// array's elements.
  private static final int ROW_BYTES = 80;

  private final Nodes nodes;
  private final Layout layout;
  private final List<List<Integer>> groups = new ArrayList<>();
  private final int[] groupOf;

  /// All permutations, starting with the identity. Swaps of two nodes come next, so that a failed
  /// check identifies the asymmetric pair.
  private final int[][] permutations;

  private final int[][] inverses;

  /// `products[h][g]` is the index of the permutation that applies g and then h.
  private final int[][] products;

  /// These three tables map the id of a node state, message or global state to the ids of its
  /// images, indexed by permutation.
  private final Table<int[]> localImages = new Table<>();

  private final Table<int[]> messageImages = new Table<>();
  private final Table<int[]> globalImages = new Table<>();
  private final Lookup<Move.Cause, Move[]> verified = Lookup.concurrent();
  private final AtomicLong rows = new AtomicLong();

  /// @param areAsymmetric a test for whether two nodes are known or assumed not to be
  ///   interchangeable
  Symmetry(Nodes nodes, Layout layout, BiPredicate<Integer, Integer> areAsymmetric) {
    this.nodes = nodes;
    this.layout = layout;
    this.groupOf = new int[layout.nodes()];
    List<int[]> all = permute(areAsymmetric);
    permutations = all.toArray(int[][]::new);
    inverses = new int[all.size()][layout.nodes()];
    products = new int[all.size()][all.size()];
    List<List<Integer>> permutationLists =
        all.stream().map(it -> IntStream.of(it).boxed().toList()).toList();
    for (int h = 0; h < all.size(); h++) {
      int[] outer = permutations[h];
      for (int node = 0; node < outer.length; node++) {
        inverses[h][outer[node]] = node;
      }
      for (int g = 0; g < all.size(); g++) {
        products[h][g] =
            permutationLists.indexOf(
                permutationLists.get(g).stream().map(node -> outer[node]).toList());
      }
    }
    for (int node = 0; node < layout.nodes(); node++) {
      // Before a node starts, the id of its state equals its index.
      int unstarted = node;
      recordImages(localImages, orbit(g -> permutations[g][unstarted]));
    }
    recordImages(globalImages, orbit(_ -> 0));
  }

  /// Partitions the nodes greedily into groups of symmetric nodes. Returns all permutations that
  /// keep each node within its group.
  private List<int[]> permute(BiPredicate<Integer, Integer> areAsymmetric) {
    List<int[]> all = new ArrayList<>();
    all.add(IntStream.range(0, groupOf.length).toArray());
    for (int node = 0; node < groupOf.length; node++) {
      int added = node;
      List<Integer> group =
          groups.stream()
              .filter(it -> all.size() * (it.size() + 1) <= PERMUTATIONS_MAX)
              .filter(it -> it.stream().noneMatch(member -> areAsymmetric.test(member, added)))
              .findFirst()
              .orElseGet(ArrayList::new);
      for (int[] earlier : List.copyOf(all)) {
        for (int member : group) {
          int[] swapped = earlier.clone();
          swapped[added] = earlier[member];
          swapped[member] = added;
          all.add(swapped);
        }
      }
      if (group.isEmpty()) {
        groups.add(group);
      }
      group.add(added);
      groupOf[added] = group.getFirst();
    }
    all.sort(
        Comparator.comparingLong(
            it -> IntStream.range(0, it.length).filter(i -> it[i] != i).count()));
    return all;
  }

  /// Returns the number of the node's group. All nodes in a group are interchangeable.
  int group(int node) {
    return groupOf[node];
  }

  /// Returns the groups that have at least two nodes. Nodes are numbered from 1 in the result.
  List<List<Integer>> groups() {
    return groups.stream()
        .filter(group -> group.size() > 1)
        .map(group -> group.stream().map(node -> node + 1).toList())
        .toList();
  }

  long sizeBytes() {
    return (long) ROW_BYTES * verified.size()
        + rows.get() * (ROW_BYTES + (long) Integer.BYTES * permutations.length);
  }

  /// Returns the outcomes of a step, after verifying that each permuted step has corresponding
  /// outcomes.
  Move[] moves(Move.Cause cause) {
    if (permutations.length == 1) {
      return nodes.moves(cause);
    }
    Move[] known = verified.get(cause);
    return known != null ? known : verify(cause);
  }

  private synchronized Move[] verify(Move.Cause cause) {
    Move[][] images = new Move[permutations.length][];
    for (int g = 0; g < images.length; g++) {
      images[g] = nodes.moves(image(cause, g));
      require(images[g].length == images[0].length, g);
    }
    for (int outcome = 0; outcome < images[0].length; outcome++) {
      int index = outcome;
      if (images[0][outcome].thrown() == null) {
        verify(g -> images[g][index]);
      }
    }
    verified.put(cause, images[0]);
    return images[0];
  }

  private void verify(IntFunction<Move> images) {
    Move move = images.apply(0);
    Local local = nodes.local(move.local());
    for (int g = 1; g < permutations.length; g++) {
      Move image = images.apply(g);
      require(image.thrown() == null && image.sent().length == move.sent().length, g);
      Local other = nodes.local(image.local());
      require(
          other.status().equals(local.status()) && other.dead() == imageOfSet(local.dead(), g), g);
      require(image.events().equals(move.events()) && image.usesTime() == move.usesTime(), g);
    }
    recordImages(localImages, orbit(g -> images.apply(g).local()));
    recordImages(globalImages, orbit(g -> images.apply(g).globals()));
    for (int i = 0; i < move.sent().length; i++) {
      int index = i;
      recordImages(
          messageImages, orbit(g -> counterpart(move.sent(), index, images.apply(g).sent(), g)));
    }
  }

  /// Returns the image of the message `sent[index]`. The k-th message to a node corresponds to the
  /// k-th message that the permuted step sends to the permuted node.
  private int counterpart(int[] sent, int index, int[] images, int g) {
    Message message = nodes.message(sent[index]);
    long earlier =
        Arrays.stream(sent, 0, index).filter(it -> nodes.message(it).to() == message.to()).count();
    int to = permutations[g][message.to()];
    int image =
        Arrays.stream(images)
            .filter(it -> nodes.message(it).to() == to)
            .skip(earlier)
            .findFirst()
            .orElse(-1);
    require(image >= 0 && nodes.message(image).stream() == message.stream(), g);
    require(nodes.message(image).type() == message.type(), g);
    return image;
  }

  /// Evaluates the invariants on a view and on all its images, and checks that the results agree. A
  /// *view* is the part of a cluster state that properties can see ([Layout]).
  Judgement judge(int[] view) {
    Judgement judgement = nodes.judge(view);
    if (judgement.failure() == null && permutations.length > 1) {
      int[] globals = new int[permutations.length];
      for (int g = 0; g < globals.length; g++) {
        Judgement image = g == 0 ? judgement : nodes.judge(imageOfView(view, g));
        require(image.failure() == null && image.reached().equals(judgement.reached()), g);
        globals[g] = image.globals();
      }
      recordImages(globalImages, globals);
    }
    return judgement;
  }

  /// Evaluates the `eventually` properties on a view and on all its images, which must agree.
  @Nullable Failure judgeGoals(int[] view) {
    Failure failure = nodes.judgeGoals(view);
    for (int g = 1; failure == null && g < permutations.length; g++) {
      require(nodes.judgeGoals(imageOfView(view, g)) == null, g);
    }
    return failure;
  }

  /// Returns the representative of a state's orbit: its lexicographically smallest image.
  int[] canonical(int[] state) {
    int[] best = state;
    for (int g = 1; g < permutations.length; g++) {
      int order = 0;
      for (int node = 0; order == 0 && node < layout.nodes(); node++) {
        order = localImages.get(state[inverses[g][node]])[g] - best[node];
      }
      if (order <= 0) {
        int[] image = imageOfState(state, g);
        best = order < 0 || Arrays.compare(image, best) < 0 ? image : best;
      }
    }
    return best;
  }

  private int[] imageOfView(int[] view, int g) {
    int[] image = view.clone();
    for (int node = 0; node < layout.nodes(); node++) {
      image[permutations[g][node]] = localImages.get(view[node])[g];
      image[layout.time(permutations[g][node])] = view[layout.time(node)];
    }
    image[layout.globals()] = globalImages.get(view[layout.globals()])[g];
    return image;
  }

  private int[] imageOfState(int[] state, int g) {
    int[] image = imageOfView(state, g);
    for (int node = 0; node < layout.nodes(); node++) {
      image[layout.fired(permutations[g][node])] = state[layout.fired(node)];
    }
    for (int i = layout.network(); i < state.length; i++) {
      // A network entry is the message's id, shifted left past a one-bit flag.
      image[i] = messageImages.get(state[i] >> 1)[g] << 1 | (state[i] & 1);
    }
    layout.sort(image, layout.network(), nodes);
    return image;
  }

  private Move.Cause image(Move.Cause cause, int g) {
    Input kind = Input.kind(cause.input());
    int argument = Input.argument(cause.input());
    int input =
        switch (kind) {
          case RECEIVE -> kind.of(messageImages.get(argument)[g]);
          case JUDGE -> kind.of(permutations[g][argument]);
          case START, CRASH, FIRE, SAVE, ASK -> cause.input();
        };
    return new Move.Cause(
        localImages.get(cause.local())[g],
        input,
        cause.time(),
        globalImages.get(cause.globals())[g]);
  }

  private int imageOfSet(int set, int g) {
    int image = 0;
    for (int node = 0; node < layout.nodes(); node++) {
      image |= ((set >> node) & 1) << permutations[g][node];
    }
    return image;
  }

  private int[] orbit(IntUnaryOperator image) {
    return IntStream.range(0, permutations.length).map(image).toArray();
  }

  /// Records that permutation g maps `orbit[0]` to `orbit[g]`. Also derives and records the images
  /// of the orbit's other members.
  private synchronized void recordImages(Table<int[]> table, int[] orbit) {
    if (Arrays.equals(table.find(orbit[0]), orbit)) {
      return;
    }
    // Check all rows before storing any, because other threads read the table concurrently.
    Map<Integer, int[]> found = new TreeMap<>();
    for (int g = 0; g < orbit.length; g++) {
      int first = g;
      int[] images = orbit(h -> orbit[products[h][first]]);
      int[] known = found.containsKey(orbit[g]) ? found.get(orbit[g]) : table.find(orbit[g]);
      int firstMismatch = known == null ? -1 : Arrays.mismatch(known, images);
      require(firstMismatch < 0, firstMismatch);
      found.put(orbit[g], images);
    }
    found.forEach(table::set);
    rows.addAndGet(found.size());
  }

  private void require(boolean symmetric, int g) {
    if (!symmetric) {
      int[] permutation = permutations[g];
      int node =
          IntStream.range(0, permutation.length)
              .filter(i -> permutation[i] != i)
              .findFirst()
              .orElseThrow();
      throw new Refuted(assumed -> assumed.withAsymmetricPair(node, permutation[node]));
    }
  }
}
