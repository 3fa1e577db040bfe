using Mesh.Contracts;
using Mesh.Services;
using Mesh.Tests.Support;

namespace Mesh.Tests.Services;

/// <summary>The keys of a batch are looked up ahead of their requests, which must change nothing but the speed.</summary>
public sealed class PrefetchTests : HandlerTest
{
    private readonly List<string> _prefetched = [];
    private readonly KeyedHost _host;
    private readonly ServiceHosts _hosts;

    public PrefetchTests()
    {
        _host = new KeyedHost(TestOptions.Of().DefinitionOf("keyed"), maxPayloadBytes: 100, Clock, Running);
        _hosts = new ServiceHosts([_host], Running);
    }

    [Fact]
    public void OnlyActiveKeysAreTouchedAndNothingIsStartedOrAnswered()
    {
        Activate("a", "b");

        _hosts.Prefetch([RequestFor("a"), RequestFor("inactive"), RequestFor(null), RequestFor("b"), RequestFor("last")]);

        Assert.Equal(["a", "b"], _prefetched);
        Assert.Equal((2, 0), (_host.Keys, _host.Pending));
        Assert.Empty(Answers.Order);
    }

    [Fact]
    public void OfALongBatchOnlyTheBeginningIsTouched()
    {
        string[] keys = [.. Enumerable.Range(0, 3 * ServiceHost.MaxPrefetched).Select(number => $"key{number}")];
        Activate(keys);

        _hosts.Prefetch([.. keys.Select(key => RequestFor(key))]);

        Assert.Equal(keys[..ServiceHost.MaxPrefetched], _prefetched);
    }

    [Fact]
    public void ABatchForAnUnknownServiceIsLeftToBeRefusedInItsTurn()
    {
        Activate("a");

        _hosts.Prefetch([.. Enumerable.Repeat(RequestFor("a", service: "unknown"), 5)]);

        Assert.Empty(_prefetched);
        Assert.Empty(Answers.Order);
    }

    private IncomingRequest RequestFor(string? key, string service = "keyed") => new(1, Answers, service, key, default, TimeSpan.MaxValue);

    private void Activate(params string[] keys)
    {
        foreach (var key in keys)
        {
            var activation = _host.NewActivation(key);
            activation.Handler = new Key(() => _prefetched.Add(key));
            _host.Activations[key] = activation;
        }
    }

    private sealed class Key(Action prefetched) : IKeyHandler
    {
        public void Prefetch() => prefetched();

        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.Empty);
    }
}
