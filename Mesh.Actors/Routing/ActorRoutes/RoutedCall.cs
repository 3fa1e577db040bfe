using System.Diagnostics;
using Akka.Actor;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Routing;

/// <summary>A message with its sender, which is null if the message has none.</summary>
internal readonly record struct Letter(object Message, IActorRef? Sender, IActorRef Route)
{
    public string TypeName => TypeNames.Of(Message.GetType());
}

/// <summary>A message that a route has accepted, with the trace and the request context of its sender.</summary>
internal sealed record RoutedCall(MessageRoute Route, MessageRule Rule, string Key, Letter Letter, ActivityContext Trace, RequestContext? Context)
    : IOrderedCall
{
    /// <summary>Null until the message's delegate has begun.</summary>
    public RouteMesh? Mesh { get; private set; }

    /// <summary>Completes when the delegate has ended, and the sender has been answered.</summary>
    private Task Run { get; set; } = Task.CompletedTask;

    public ValueTask RunAsync()
    {
        Begin(holdsFirstCall: false);
        return new(Run);
    }

    public void Reject(in RequestResult rejection) => Route.Drop(Letter, rejection);

    public void OnHeldForStop() => Route.OnHeldForStop(this);

    /// <summary>Runs the delegate up to its next call, which is not sent. Returns false if the delegate has ended instead.</summary>
    public async ValueTask<bool> HoldAsync(CancellationToken cancellationToken)
    {
        var mesh = Begin(holdsFirstCall: true);
        if (!mesh.Held.IsCompleted)
        {
            await Task.WhenAny(mesh.Held, Run).WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        return !Run.IsCompleted;
    }

    private RouteMesh Begin(bool holdsFirstCall)
    {
        if (Mesh is null)
        {
            Mesh = new(Route.Sender, this, holdsFirstCall);
            Run = Route.RunAsync(this, Mesh);
        }

        return Mesh;
    }
}
