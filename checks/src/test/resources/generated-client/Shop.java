import com.fasterxml.jackson.databind.ObjectMapper;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.MembersApi;
import org.openapitools.client.api.QueueApi;
import org.openapitools.client.api.StoreApi;
import org.openapitools.client.model.Failure;

/// Takes the address of an agent and its token.
void main(String[] arguments) throws Exception {
  ApiClient client = new ApiClient();
  client.updateBaseUri(arguments[0]);
  client.setRequestInterceptor(each -> each.header("Authorization", "Bearer " + arguments[1]));

  var self = new MembersApi(client).getMembers().getFirst();
  IO.println("members: " + self.getName() + " " + self.getState());

  StoreApi store = new StoreApi(client);
  IO.println("stored version " + store.putKv("a b", null, null, "hello").getVersion());
  var found = store.getKv("a b", null);
  IO.println("read " + found.getValue() + " as " + found.getEncoding());
  var compared = store.putKvCas("a b", "other", null, null, null, "world");
  IO.println("swapped " + compared.getSwapped() + ", it is " + compared.getValue());

  QueueApi queues = new QueueApi(client);
  queues.postQueuePut("jobs", null, null, null, "mail");
  var job = queues.postQueueTake("jobs", 1, 600_000L, 20_000L).getJobs().getFirst();
  boolean acked = queues.postQueueAck("jobs", job.getReceipt()).getAcked();
  IO.println("took " + job.getBody() + " at attempt " + job.getAttempt() + ", acked " + acked);

  try {
    store.getKv("missing", null);
  } catch (ApiException e) {
    Failure failure = new ObjectMapper().readValue(e.getResponseBody(), Failure.class);
    IO.println(e.getCode() + " " + failure.getCode());
  }
}
