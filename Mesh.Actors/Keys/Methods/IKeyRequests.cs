using Mesh.Contracts;
using Mesh.Services;

namespace Mesh.Keys;

/// <summary>Runs requests against the state that a key handler provides. Implemented for typed services, actors and topics.</summary>
internal interface IKeyRequests
{
    /// <summary>The service class; null for a <see cref="KeyedActor"/> and a topic, which take nothing but state.</summary>
    ServiceClass? Class { get; }

    /// <summary>Whether only Mesh's own code runs, which cannot crash the process. Then no message or reminder is a suspect.</summary>
    bool IsTrusted => Class is { IsTrusted: true };

    /// <summary>Whether its methods have no effect before their commit, so that their calls share commits by default.</summary>
    bool ActsOnlyThroughMesh => false;

    /// <summary>Whether state in memory may be discarded when the key is idle.</summary>
    bool MayForget => false;

    /// <summary>Whether <c>expire-after</c> applies to a stored key with this state.</summary>
    bool MayExpire(KeyState state) => true;

    /// <summary>Called after the commit that has deleted the key because of <c>expire-after</c>.</summary>
    void OnExpired()
    {
    }

    /// <summary>Returns <see cref="RequestKind.ReadOnlyCall"/> or <see cref="RequestKind.Call"/>, depending on the called method.</summary>
    RequestKind Classify(ReadOnlySpan<byte> payload);

    /// <summary>Handles a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="state">The state of its key; null for a service without state.</param>
    /// <param name="cancellation">The method's token.</param>
    ValueTask<Reply> HandleAsync(in Request request, KeyState? state, CancellationToken cancellation);

    /// <summary>Called after the key's last request. Doesn't throw.</summary>
    Task StopAsync(Deactivate order) => Task.CompletedTask;
}
