using Akka.Actor;
using Mesh.Services;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>Does the work of a service's <see cref="KeyedServiceActor"/>, without actors: makes its keys active, and stops them.</summary>
/// <param name="host">The service's host.</param>
/// <param name="load">Makes what runs the requests of a key.</param>
internal sealed class KeyHolders(KeyedHost host, Func<Activation, IKeyHandler> load) : MinimalActorRef
{
    private readonly Dictionary<string, Stopping> _stopping = [];

    public override ActorPath Path { get; } = new RootActorPath(new Address("akka", "simulation"));

    public override IActorRefProvider Provider => throw new NotSupportedException("There is no actor system.");

    /// <summary>Stops a key after the requests that wait for it. Completes when it has stopped.</summary>
    public Task StopAsync(string key)
    {
        if (!host.Activations.TryRemove(key, out var activation))
        {
            return Task.CompletedTask;
        }

        var stopping = _stopping[key] = new(activation, [], new());
        var isIdle = activation.Close(DeactivationReason.Moved);
        activation.Cancel();
        if (isIdle)
        {
            _ = host.StopAsync(activation);
        }

        return stopping.End.Task;
    }

    /// <summary>Stops the keys that have nothing to do.</summary>
    public void StopIdle()
    {
        foreach (var (key, activation) in host.Activations)
        {
            if (activation.TryClose())
            {
                _ = StopAsync(key);
            }
        }
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        switch (message)
        {
            case KeyedServiceActor.Activate wanted:
                OnActivate(wanted);
                if (wanted.IsInLine)
                {
                    host.ActivationLine.Leave(wanted.Request.Key!);
                }

                break;
            case KeyedServiceActor.Stopped stopped when _stopping.Remove(stopped.Activation.Key, out var stopping):
                Assert.Same(stopping.Activation, stopped.Activation);
                stopping.Waiting.ForEach(OnActivate);
                stopping.End.SetResult();
                break;
        }
    }

    private void OnActivate(KeyedServiceActor.Activate wanted)
    {
        var key = wanted.Request.Key!;
        if (host.RefusalOf(host.PositionOf(key), out var isGaining) is not null || isGaining)
        {
            host.TurnAway(wanted.Request, host.Moved); // a real one waits for keys that it gains
        }
        else if (_stopping.TryGetValue(key, out var stopping))
        {
            stopping.Waiting.Add(wanted);
        }
        else
        {
            if (!host.Activations.TryGetValue(key, out var activation))
            {
                host.Activations[key] = activation = host.NewActivation(key);
                activation.Handler = load(activation);
            }

            host.TryDispatch(activation, wanted.Request);
        }
    }

    private sealed record Stopping(Activation Activation, List<KeyedServiceActor.Activate> Waiting, TaskCompletionSource End);
}
