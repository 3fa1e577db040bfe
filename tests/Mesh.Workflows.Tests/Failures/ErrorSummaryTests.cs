using System.Net;
using System.Net.Sockets;
using Mesh.Background;
using Mesh.Contracts;

namespace Mesh.Workflows.Tests.Failures;

public sealed class ErrorSummaryTests
{
    private static TaskCanceledException AbortedRead => new("Canceled.", new IOException("Aborted.", new SocketException(125)));

    [Fact]
    public async Task Summary_HttpClientReachesItsTimeout_NamesTheTimeout()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(1) };

        var exception = await Assert.ThrowsAsync<TaskCanceledException>(() => http.GetAsync(new Uri($"http://{silent.LocalEndpoint}/")));

        Assert.Matches("^TimeoutException: .*HttpClient.Timeout of 1 seconds", StoredFailure.Create("why", exception).Summary);
    }

    [Fact]
    public void Summary_AnotherTimeoutAbortsARead_NamesThatTimeout()
    {
        var ofMessage = new DeliveryFailure("it timed out", Exception: AbortedRead) { HasTimedOut = true };

        Assert.Equal("it timed out", ofMessage.ToStored(default).Summary);
        Assert.Equal("TimeoutException: Too slow.", StoredFailure.Create("why", new TimeoutException("Too slow.", AbortedRead)).Summary);
        Assert.Equal("IOException: A policy's timeout.", StoredFailure.Create("why", new IOException("A policy's timeout.", AbortedRead)).Summary);
    }

    [Theory]
    [InlineData("Response status code does not indicate success: {0}.")]
    [InlineData("Response status code does not indicate success: {0} (Error).")]
    [InlineData("{0}: the request has failed.")]
    [InlineData("The request has failed.")]
    public void Group_DifferentHttpStatuses_Differs(string message)
    {
        Assert.NotEqual(GetGroup(HttpStatusCode.NotFound), GetGroup(HttpStatusCode.ServiceUnavailable));

        string GetGroup(HttpStatusCode status) => BackgroundError.From(StoredFailure.Create(
            "why", new HttpRequestException(message.Replace("{0}", $"{(int)status}", StringComparison.Ordinal), null, status)))!.Group;
    }

    [Theory]
    [InlineData("ApiException: status 503 for order 7", "ApiException: status 503 for order #")]
    [InlineData("IOException: order 404 is missing", "IOException: order # is missing")]
    [InlineData("HttpRequestException: /orders/404 took 450.5 ms", "HttpRequestException: /orders/# took #.# ms")]
    [InlineData("HttpRequestException: 404 (Not Found).", "HttpRequestException: # (Not Found).")]
    public void Group_OtherNumbers_AreReplaced(string summary, string group) =>
        Assert.Equal(group, new BackgroundError { Summary = summary, Details = "" }.Group);
}
