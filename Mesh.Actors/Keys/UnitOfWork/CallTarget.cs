using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>The key on which a method runs.</summary>
/// <param name="State">The key's data; null for a service without state.</param>
/// <param name="ActiveKey">Null unless the service has live objects, timers or hooks.</param>
internal readonly record struct CallTarget(KeyState? State, IActiveKey? ActiveKey = null)
{
    /// <summary>Runs the key's activation hook if that is pending. Call it only when it is certain that the method will run.</summary>
    public ValueTask ActivateAsync(in Request request, CancellationToken cancellationToken) =>
        ActiveKey is { IsActivated: false } key && request.Kind != RequestKind.ReadOnlyCall
            ? key.ActivateAsync(request, State!, cancellationToken)
            : default;
}

/// <summary>One activation of a key that has live objects, timers or hooks.</summary>
internal interface IActiveKey
{
    /// <summary>Whether the activation hook has run for the state that was loaded last, and its changes are stored.</summary>
    bool IsActivated { get; }

    /// <summary>Runs the activation hook, unless the hook has already run on this working copy.</summary>
    ValueTask ActivateAsync(Request request, KeyState state, CancellationToken cancellationToken);
}
