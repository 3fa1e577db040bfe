using System.Threading.Channels;

namespace Mesh.TestKit.Tests.Events;

/// <summary>Records the titles and the gaps that a listener of <c>article-printed/times</c> receives, in their order.</summary>
internal sealed class TransientListener : IAsyncDisposable
{
    public const string Gap = "(gap)";

    private readonly Channel<string> _received = Channel.CreateUnbounded<string>();
    private readonly CancellationTokenSource _stop = new(TimeSpan.FromMinutes(2));
    private readonly Task _listening;

    public TransientListener(IMesh mesh, long after) => _listening = ListenAsync(mesh, after);

    /// <summary>Completes when the listener has begun: the numbers of a transient topic start with a gap after 0.</summary>
    public static async Task<TransientListener> StartAsync(IMesh mesh)
    {
        var listener = new TransientListener(mesh, after: 0);
        Assert.Equal([Gap], await listener.TakeAsync(1));
        return listener;
    }

    public async Task<string[]> TakeAsync(int count) => await _received.Reader.ReadAllAsync(_stop.Token).Take(count).ToArrayAsync();

    /// <summary>Skips gaps.</summary>
    public async Task<string> TakeEventAsync() => await _received.Reader.ReadAllAsync(_stop.Token).FirstAsync(title => title != Gap);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _listening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task ListenAsync(IMesh mesh, long after)
    {
        var options = new TopicListenOptions { After = after, OnMissed = _ => _received.Writer.WriteAsync(Gap) };
        await foreach (var received in mesh.Listen<ArticlePrinted>("times", options, _stop.Token))
        {
            _received.Writer.TryWrite(received.Value.Title);
        }
    }
}
