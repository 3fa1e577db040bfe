using System.Collections.Immutable;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>A method of a service with everything that its calls need, so that a call uses no reflection.</summary>
internal sealed class PreparedMethod
{
    private readonly ContractMethod _method;
    private readonly bool _forwardsRefusals;

    public PreparedMethod(ServiceClass service, ContractMethod method)
    {
        _method = method;
        Call = method.IsStream ? null : ServiceMethod.Create(method);
        Stream = method.IsStream ? StreamMethod.Create(method) : null;
        Attributes = service.GetAttributes(method);
        IsProtected = AttributePolicy.IsRequired(Attributes);
        DeclaresAccess = service.Fake is not null || AccessRule.IsDeclared(Attributes); // a fake lacks the attributes of the real class
        _forwardsRefusals = Attributes.OfType<ForwardRefusalsAttribute>().Any();
    }

    /// <summary>Whether the method runs as a <see cref="RelayedCall"/>.</summary>
    public bool IsRelayed { get; init; }

    /// <summary>Whether the method may only read its key.</summary>
    public bool IsReadOnly => _method.IsReadOnly || IsRelayed;

    /// <summary>Null for a stream.</summary>
    public ServiceMethod? Call { get; }

    /// <summary>Null unless the method returns a stream.</summary>
    public StreamMethod? Stream { get; }

    /// <inheritdoc cref="ServiceClass.GetAttributes"/>
    public ImmutableArray<object> Attributes { get; }

    /// <inheritdoc cref="AttributePolicy.IsRequired"/>
    public bool IsProtected { get; }

    /// <inheritdoc cref="AccessRule.IsDeclared"/>
    public bool DeclaresAccess { get; }

    /// <summary>Whether an exception is a regular answer to the caller, and not a failure of the method.</summary>
    public bool IsAnswer(Exception exception) =>
        exception is IncompatibleStateException or EntryReadException or PostponedException or RelayException
            or MeshException { IsRefusal: true }
        || (_forwardsRefusals && exception is MeshException { IsDeliberateRefusal: true })
        || ((_forwardsRefusals || _method.On is not null) && RetryLaterRules.Unwrap(exception) is MeshException { RetryLaterDelay: not null });

    /// <summary>Returns the reply for an exception that is a regular answer; null for a failure.</summary>
    public Reply? FindAnswer(Exception exception) => IsAnswer(exception) ? ToReply(exception) : default(Reply?);

    /// <summary>Converts an exception for which <see cref="IsAnswer"/> is true.</summary>
    public Reply ToReply(Exception exception) => RetryLaterRules.Unwrap(exception) switch
    {
        IncompatibleStateException incompatible => incompatible.Answer,
        EntryReadException failure => failure.Answer,
        PostponedException postponed => postponed.Answer,
        RelayException relayed => relayed.Answer,
        MeshException { RetryLaterDelay: { } delay } later => Reply.Rejected(Reason.Overloaded, RetryLaterRules.ToDetail(later), delay),
        _ => Reply.Refusal((MeshException)exception, _method.Json),
    };
}
