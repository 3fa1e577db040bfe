using Mesh.Background;
using Mesh.Hosting;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Token = Mesh.FunctionalTests.Topics.TopicNodes.Token;

namespace Mesh.FunctionalTests.Topics;

/// <summary>Every kind of listener receives each event of every kind of topic, or is told of the gap.</summary>
public sealed class MissedEventTests
{
    [Theory]
    [InlineData(TopicKind.Stored)]
    [InlineData(TopicKind.InMemory)]
    [InlineData(TopicKind.Transient)]
    public async Task Listeners_OwnerStopsReturnsAndFails_AreToldOfEachGap(TopicKind kind)
    {
        await using var nodes = new TopicNodes(kind);
        await nodes.StartAsync("seed");
        var owner = await nodes.StartAsync("owner");
        var (key, writer, published) = (nodes.FindTopicKey("owner"), nodes.GetWriter("seed"), 0);
        await using var listeners = new TokenListeners(nodes, key);
        await listeners.WaitAsync(items => items.Length > 0);

        await PublishDuringAsync(Task.CompletedTask);
        await PublishDuringAsync(owner.StopAsync());
        var restart = nodes.StartAsync("owner");
        await PublishDuringAsync(restart);
        owner = await restart;
        owner.Services.GetRequiredService<MeshRuntime>().Lifecycle.End(ExitCode.Removed, "the test ends the node without a drain.");
        await PublishDuringAsync(owner.StopAsync());

        listeners.AssertGapsWereReported();

        async Task PublishDuringAsync(Task change)
        {
            await PublishUntilAsync(() => change.IsCompleted);
            await change;
            var before = published;
            await PublishUntilAsync(() => listeners.Received.All(items => items.Max() > before));
        }

        Task PublishUntilAsync(Func<bool> condition) => Eventually.Async(
            async () =>
            {
                await writer.Write(key, new(++published));
                return condition();
            },
            listeners.ToString,
            Patience);
    }

    [Theory]
    [InlineData(TopicKind.Stored)]
    [InlineData(TopicKind.InMemory)]
    [InlineData(TopicKind.Transient)]
    public async Task Listeners_BeginAndLaterResumeAfterAnOverflow_GetTheFirstEventAndThenAGap(TopicKind kind)
    {
        const int Last = (RecentEvents.MaxBytes / 60_000) + 10;
        using var patience = new CancellationTokenSource(2 * Patience);
        await using var nodes = new TopicNodes(kind);
        await nodes.StartAsync("seed");
        var writer = nodes.GetWriter("seed");
        await using (var listeners = new TokenListeners(nodes, "a"))
        {
            await listeners.WaitAsync(items => items.Length > 0);
            await writer.Write("a", new(1));
            await listeners.WaitAsync(items => items is [TokenListeners.Listening, 1]);
        }

        var second = await PublishAndReceiveAsync("a", new(2));
        await PublishAndReceiveAsync("a", new(3));
        for (var number = 1; number < Last; number++)
        {
            await writer.Write("b", new(number, new('x', 60_000)));
        }

        await PublishAndReceiveAsync("b", new(Last));

        await using var resumed = new TokenListeners(nodes, "a", second.Number);
        await resumed.WaitAsync(items => items is [TokenListeners.Listening, TokenListeners.Gap]);

        ValueTask<MeshEvent<Token>> PublishAndReceiveAsync(string key, Token token) => nodes.Mesh
            .Listen<Token>(key, new() { OnListening = () => writer.Write(key, token) }, patience.Token)
            .FirstAsync(received => received.Value == token);
    }

    [Fact]
    public async Task PublishAsync_EndpointOutlastsItsNode_ThrowsAndListenersAreTold()
    {
        await using var nodes = new TopicNodes(TopicKind.Transient);
        await nodes.StartAsync("seed");
        var stopping = await nodes.StartAsync("stopping", app => app.MapGet("/reply/{key}", StreamAsync));
        var key = nodes.FindTopicKey("seed");
        await using var listeners = new TokenListeners(nodes, key);
        await listeners.WaitAsync(items => items.Length > 0);
        using var http = new HttpClient();
        var reply = http.GetStringAsync(new Uri($"{stopping.Urls.Single()}/reply/{key}"));
        await listeners.WaitAsync(items => items.Length > 1);

        await stopping.StopAsync();

        Assert.Equal("draining", await reply);
        await listeners.WaitAsync(items => items[^1] == TokenListeners.Gap);
        listeners.AssertGapsWereReported();

        static async Task<string> StreamAsync(string key, IMesh mesh, CancellationToken cancellationToken)
        {
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
            var error = await Assert.ThrowsAsync<MeshException>(async () =>
            {
                for (var number = 1; await pace.WaitForNextTickAsync(cancellationToken); number++)
                {
                    await mesh.PublishAsync(key, new Token(number), cancellationToken);
                }
            });
            return error.Code;
        }
    }

    [Fact]
    public async Task SendAsync_NodeHasLeftTheRings_StoresTheMessageWithoutAWarning()
    {
        await using var nodes = new TopicNodes(TopicKind.Stored);
        var app = await nodes.StartAsync("seed");
        var state = app.Services.GetRequiredService<IMeshState>();
        app.Services.GetRequiredService<MeshRuntime>().Lifecycle.Leave();
        await Eventually.Async(() => !state.View.Services.ContainsKey("writer"), () => "the node is on the ring", Patience);

        await nodes.Mesh.SendAsync(messages => messages.To<TopicNodes.IWriter>("a").Send(writer => writer.Write("a", new(1, ""))));

        Assert.Empty(nodes.Log.Find(2750));
    }
}
