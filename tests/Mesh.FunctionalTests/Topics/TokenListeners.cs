using System.Collections.Concurrent;
using System.Net.ServerSentEvents;
using System.Text.Json;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Token = Mesh.FunctionalTests.Topics.TopicNodes.Token;

namespace Mesh.FunctionalTests.Topics;

/// <summary>Listens to one topic key on a node, through <c>Mesh.Client</c>, and as a browser does.</summary>
internal sealed class TokenListeners : IAsyncDisposable
{
    public const int Listening = 0;
    public const int Gap = -1;

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<int>[] _received = [new(), new(), new()];
    private readonly ServiceProvider _client;
    private readonly Task[] _listening;

    public TokenListeners(TopicNodes nodes, string key, long? after = null)
    {
        var services = new ServiceCollection();
        services.AddMeshClient(client => client.UseGateways(nodes.Url));
        _client = services.BuildServiceProvider();
        _listening =
        [
            ListenAsync(nodes.Mesh, key, after, _received[0]),
            ListenAsync(_client.GetRequiredService<IMesh>(), key, after, _received[1]),
            ListenAsBrowserAsync(new($"{nodes.Url}/v1/events/token/{key}{(after is null ? "" : $"?after={after}")}"), _received[2]),
        ];
    }

    /// <summary>For each listener, the numbers of its tokens, <see cref="Listening"/> and <see cref="Gap"/>, in their order.</summary>
    public IEnumerable<int[]> Received => _received.Select(items => items.ToArray());

    public Task WaitAsync(Func<int[], bool> condition) => Eventually.Async(
        () => Array.Find(_listening, task => task.IsFaulted) is { } failed ? throw failed.Exception! : Received.All(condition),
        ToString,
        Patience);

    /// <summary>Checks that each listener has begun once, and has been told wherever it lacks a token.</summary>
    public void AssertGapsWereReported() => Assert.All(Received, items =>
    {
        Assert.Equal(0, Array.LastIndexOf(items, Listening));
        Assert.True(items.Zip(items.Skip(1)).All(pair => pair is (Gap, _) or (_, Gap) || pair.Second == pair.First + 1), ToString());
    });

    public override string ToString() => string.Join(" | ", Received.Select(items => string.Join(' ', items)));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_listening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _client.DisposeAsync();
        _stop.Dispose();
    }

    private async Task ListenAsync(IMesh mesh, string key, long? after, ConcurrentQueue<int> received)
    {
        var options = new TopicListenOptions { After = after, OnListening = () => Add(Listening), OnMissed = _ => Add(Gap) };
        await foreach (var token in mesh.Listen<Token>(key, options, _stop.Token))
        {
            await Add(token.Value.Number);
        }

        ValueTask Add(int item)
        {
            received.Enqueue(item);
            return default;
        }
    }

    private async Task ListenAsBrowserAsync(Uri url, ConcurrentQueue<int> received)
    {
        using var http = new HttpClient();
        await using var body = await http.GetStreamAsync(url, _stop.Token);
        await foreach (var item in SseParser.Create(body).EnumerateAsync(_stop.Token))
        {
            received.Enqueue(item.EventType switch
            {
                "listening" => Listening,
                "missed" => Gap,
                _ => JsonSerializer.Deserialize<Token>(item.Data, JsonSerializerOptions.Web)!.Number,
            });
        }
    }
}
