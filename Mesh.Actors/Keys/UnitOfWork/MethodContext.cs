using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>The method call for which a <see cref="ParameterFactory"/> creates a value.</summary>
/// <param name="request">The request.</param>
/// <param name="changes">The call's changes; null for a service without state.</param>
/// <param name="mesh">Sends the calls that the method makes.</param>
/// <param name="isStream">Whether the method returns a stream.</param>
internal readonly struct MethodContext(in Request request, CallChanges? changes, IMesh mesh, bool isStream)
{
    private readonly RequestMetadata? _metadata = request.Metadata;
    private readonly RequestKind _kind = request.Kind;

    /// <summary>Null for a request without a key.</summary>
    public string? Key { get; } = request.Key;

    /// <inheritdoc cref="Request.AttemptsId"/>
    public string? AttemptsId { get; } = request.AttemptsId;

    /// <summary>The name of the method and its serialized arguments.</summary>
    public ReadOnlyMemory<byte> Payload { get; } = request.Payload;

    /// <inheritdoc cref="Request.CallerIdentity"/>
    public Guid CallerIdentity => _metadata?.Context?.Identity ?? Guid.Empty;

    /// <summary>The request context; null for none.</summary>
    public RequestContext? Context => _metadata?.Context;

    public MeshCallKind Kind => _kind.ToCallKind(isStream);

    /// <summary>The time for which a reminder or a tick was due; otherwise null.</summary>
    public DateTimeOffset? DueTime => (_metadata as ScheduledMetadata)?.DueTime;

    public IMesh Mesh => mesh;

    /// <summary>Requires <see cref="ServiceNeeds.KeyQueue"/>.</summary>
    public RequestState State => changes!.State;

    /// <summary>Requires <see cref="ServiceNeeds.UnitOfWork"/>.</summary>
    public UnitOfWork Work => (UnitOfWork)changes!;
}
