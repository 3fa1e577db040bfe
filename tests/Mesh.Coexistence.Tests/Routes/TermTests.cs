using System.Text;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Coexistence.Tests.Routes;

public sealed class TermTests
{
    [Theory]
    [InlineData("activation")]
    [InlineData("request")]
    public async Task Term_IsReadWhereItFencesNothing_FailsTheRequest(string readsIn)
    {
        var result = await SendAsync("preferred", readsIn);

        Assert.False(result.IsReplied);
        Mentions.All(result.Detail!, "Cannot read Term", "version column");
    }

    [Theory]
    [InlineData("strict", "activation")]
    [InlineData("strict", "request")]
    [InlineData("preferred", "never")]
    public async Task Term_FencesOrIsOnlyPrinted_Replies(string affinity, string readsIn) => Assert.True((await SendAsync(affinity, readsIn)).IsReplied);

    private static async Task<RequestResult> SendAsync(string affinity, string readsIn)
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            1, new FakeTimeProvider(), mesh => mesh.AddService<Reader>("reader").Set("mesh.services.reader.affinity", affinity));
        return await cluster.Client.SendAsync("reader", readsIn, default);
    }

    public sealed class Reader : KeyedActor
    {
        private string _activation = "";

        protected override ValueTask OnActivate(ActivationContext context, CancellationToken cancellationToken)
        {
            _activation = context.Key == "activation" ? $"{context.Term}" : $"{context}";
            return default;
        }

        protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
            new(Reply.With(Encoding.UTF8.GetBytes(request.Key == "request" ? $"{request.Term}" : $"{_activation} {request}")));
    }
}
