using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Coexistence.Tests.Routes;

public sealed class TermTests
{
    [Theory]
    [InlineData("preferred", "activation", 1)]
    [InlineData("preferred", "request", 1)]
    [InlineData("preferred", "never", 0)]
    [InlineData("strict", "request", 0)]
    public async Task Term_IsReadWhereItFencesNothing_WarnsOnce(string affinity, string readsIn, int warnings)
    {
        var log = new ConcurrentQueue<string>();
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(),
            mesh => mesh.AddService<Reader>("reader").Set("mesh.services.reader.affinity", affinity),
            new() { Log = log.Enqueue });

        Assert.True((await cluster.Client.SendAsync("reader", readsIn, default)).IsReplied);
        Assert.True((await cluster.Client.SendAsync("reader", readsIn, default)).IsReplied);

        Assert.Equal(warnings, log.Count(line => line.Contains("Term is no fencing token", StringComparison.Ordinal)));
    }

    public sealed class Reader : KeyedActor
    {
        private long _term;

        protected override ValueTask OnActivate(ActivationContext context, CancellationToken cancellationToken)
        {
            _term = context.Key == "activation" ? context.Term : 0;
            return default;
        }

        protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
            new(Reply.With(BitConverter.GetBytes(request.Key == "request" ? request.Term : _term)));
    }
}
