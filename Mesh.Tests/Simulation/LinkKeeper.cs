using System.Net.Sockets;
using Mesh.Transport;

namespace Mesh.Tests.Simulation;

/// <summary>Keeps a link connected, as <see cref="LinkActor"/> does.</summary>
internal sealed class LinkKeeper : IDisposable
{
    private readonly SimProcess _process;
    private readonly Dialler _dialler;
    private readonly SeededRandom _random;
    private readonly CancellationTokenSource _stopped = new();
    private TimeSpan _pause;

    public LinkKeeper(SimProcess process, Link link, Dialler dialler, SeededRandom random)
    {
        _process = process;
        _dialler = dialler;
        _random = random;
        Link = link;
        link.Lost = _ => DialLater();
        process.Schedule(TimeSpan.Zero, Dial);
    }

    public Link Link { get; }

    /// <summary>Stops, because the link was deactivated.</summary>
    public void Dispose() => _stopped.Cancel(); // not disposed, because a dial that ends late still reads it

    private void Dial()
    {
        if (!_stopped.IsCancellationRequested)
        {
            _ = ConnectAsync();
        }
    }

    private async Task ConnectAsync()
    {
        OutboundLink connection;
        try
        {
            connection = await _dialler.DialAsync(Link, _stopped.Token).ConfigureAwait(false);
        }
        catch (Exception fault) when (fault is IOException or SocketException or OperationCanceledException)
        {
            Link.OnDialFailed(fault);
            DialLater();
            return;
        }

        if (Link.Connected(connection))
        {
            _pause = TimeSpan.Zero;
        }

        await connection.RunAsync().ConfigureAwait(false);
    }

    private void DialLater()
    {
        var links = _process.Runtime.Options.Links;
        _pause = _pause < links.ReconnectMin ? links.ReconnectMin
            : _pause * 2 < links.ReconnectMax ? _pause * 2
            : links.ReconnectMax;
        _process.Schedule(_pause * (0.5 + (_random.NextDouble() / 2)), Dial);
    }
}
