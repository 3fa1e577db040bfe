using System.Net;
using System.Net.Sockets;
using Mesh.Gateway.Forwarding;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Forwarding;

/// <summary>An instance that answers and closes while a body is on its way, whatever length was announced.</summary>
public sealed class StreamedBodyTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task TheAnswerCounts()
    {
        using var response = await SendAsync(announced: 1L << 30);

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, response.StatusCode);
    }

    [Fact]
    public Task ALengthThatNobodyCanSendKeepsNobodyBusy() => Assert.ThrowsAsync<HttpRequestException>(() => SendAsync(announced: 1L << 50));

    private static async Task<HttpResponseMessage> SendAsync(long announced)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var answered = AnswerAsync(server);
        using var transport = new InstanceTransport(TestUpstreams.Options("mesh.http.connect-timeout = 30s").Http);
        var content = new StreamedBody(new EndlessContent());
        content.Headers.ContentLength = announced;
        var request = new HttpRequestMessage(HttpMethod.Post, $"http://{server.LocalEndpoint}/") { Content = content };
        var response = await Task.Run(() => transport.Requests.SendAsync(request, CancellationToken.None)).WaitAsync(Patience);
        await answered;
        return response;
    }

    private static async Task AnswerAsync(TcpListener server)
    {
        using var connection = await server.AcceptSocketAsync();
        await connection.ReceiveAsync(new byte[1_000]);
        await connection.SendAsync("HTTP/1.1 413 Too large\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
        await Task.Delay(100); // so that the answer arrives before the connection is reset
    }

    private sealed class EndlessContent : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            while (true)
            {
                await stream.WriteAsync(new byte[64 << 10]);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
