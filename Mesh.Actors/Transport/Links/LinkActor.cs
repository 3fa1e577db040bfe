using Akka.Actor;
using Akka.Event;
using Microsoft.Extensions.Logging;

namespace Mesh.Transport;

/// <summary>
/// Keeps one link connected: dials, sends the hello, and dials again when the connection is lost.
/// <c>/user/mesh/router/link-NAME</c>.
/// </summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage(
    "Reliability",
    "CA1001",
    Justification = "An actor ends in PostStop; a source without a timer holds nothing to free.")]
internal sealed class LinkActor : ReceiveActor, IWithTimers
{
    private readonly Link _link;
    private readonly DataPlane _plane;
    private readonly Dialler _dialler;
    private readonly Random _random;
    private readonly CancellationTokenSource _stopped = new(); // not disposed: a dial that ends late still uses it
    private TimeSpan _pause;
    private string? _lastFault; // logged once, not once per attempt
    private bool _isLoggedUp;

    public LinkActor(Link link, DataPlane plane, Dialler dialler, Random random)
    {
        _link = link;
        _plane = plane;
        _dialler = dialler;
        _random = random;

        Receive<Dial>(_ => StartDialling());
        Receive<Up>(_ => OnUp());
        Receive<Failed>(message => OnFailed(message.Exception));
        Receive<Lost>(message => OnLost(message.Cause));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private ILogger Log => _plane.ThrottledLog.Of(_link.Identity.ToString());

    protected override void PreStart()
    {
        var self = Self;
        _link.Lost = cause => self.Tell(new Lost(cause));
        self.Tell(Dial.Instance);
    }

    protected override void PostStop() => _stopped.Cancel();

    private void StartDialling()
    {
        if (!_link.IsConnected) // it is, if this actor was restarted
        {
            _ = KeepAsync(Self);
        }
    }

    /// <summary>
    /// Dials, and serves the connection until it ends. It outlives the actor, because the link closes the connection.
    /// </summary>
    private async Task KeepAsync(IActorRef self)
    {
        OutboundLink connection;
        try
        {
            connection = await _dialler.DialAsync(_link, _stopped.Token).ConfigureAwait(false);
        }
        catch (Exception fault)
        {
            self.Tell(new Failed(fault));
            return;
        }

        if (_link.Connected(connection))
        {
            self.Tell(Up.Instance);
        }

        await connection.RunAsync().ConfigureAwait(false);
    }

    private void OnUp()
    {
        _lastFault = null;
        _pause = TimeSpan.Zero;
        if (_link.Purpose == LinkPurpose.None)
        {
            _plane.Log.PassingLinkUp(_link.Identity);
        }
        else if (!_isLoggedUp)
        {
            _plane.Log.LinkUp(_link.Identity);
        }

        _isLoggedUp = true;
    }

    private void OnFailed(Exception exception)
    {
        var cause = CauseOf(exception);
        if (cause != _lastFault && !_link.IsLeaving)
        {
            _lastFault = NoteIfLogged(LinkLog.Missing) ? cause : _lastFault;
            Log.LinkMissing(_link.Identity, cause);
        }

        _link.OnDialFailed(exception);
        DialLater();
    }

    private void OnLost(string cause)
    {
        if (_link.IsLeaving)
        {
            _plane.Log.LinkEnded(_link.Identity, cause);
        }
        else
        {
            NoteIfLogged(LinkLog.Lost);
            Log.LinkLost(_link.Identity, cause);
        }

        DialLater();
    }

    /// <summary>
    /// Whether the event is logged or suppressed. If the loss of a link is suppressed, its return isn't logged either, so that
    /// the last line is never wrong.
    /// </summary>
    private bool NoteIfLogged(int eventId)
    {
        var isDue = _plane.ThrottledLog.IsDue(eventId, _link.Identity.ToString());
        _isLoggedUp &= !isDue;
        return isDue;
    }

    /// <summary>Doubling pauses, with jitter so that many nodes don't dial a restarted one at the same moment.</summary>
    private void DialLater()
    {
        var (least, most) = (_plane.Options.Links.ReconnectMin, _plane.Options.Links.ReconnectMax);
        _pause = _pause < least ? least : _pause * 2 < most ? _pause * 2 : most;
        Timers.StartSingleTimer("dial", Dial.Instance, _pause * (0.5 + (_random.NextDouble() / 2)));
    }

    private static string CauseOf(Exception fault) => fault.GetBaseException() switch
    {
        OperationCanceledException => "the connection attempt timed out",
        var cause => cause.Message,
    };

    // Messages that arrive after the actor has stopped don't matter.
    private abstract class Event : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed class Dial : Event
    {
        public static Dial Instance { get; } = new();
    }

    private sealed class Up : Event
    {
        public static Up Instance { get; } = new();
    }

    private sealed class Failed(Exception exception) : Event
    {
        public Exception Exception { get; } = exception;
    }

    private sealed class Lost(string cause) : Event
    {
        public string Cause { get; } = cause;
    }
}
