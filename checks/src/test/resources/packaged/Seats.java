package seats;

import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/// Sells each seat once in the life of a process. A sale returns a ticket, and a refusal nothing.
@Path("/")
public class Seats {
  private final UUID show = UUID.randomUUID();
  private final Set<Integer> sold = ConcurrentHashMap.newKeySet();

  @POST
  @Path("atomic/{seat}")
  public String atomic(@PathParam("seat") int seat) {
    return sold.add(seat) ? seat + " of " + show : "";
  }

  @POST
  @Path("racy/{seat}")
  public String racy(@PathParam("seat") int seat) {
    if (sold.contains(seat)) {
      return "";
    }
    sold.add(seat);
    return seat + " of " + show;
  }
}
