using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Invoking;

/// <summary>The filters and the context types of a node. Thread-safe.</summary>
/// <remarks>Filters are created on first use, because their constructors can take <see cref="IMesh"/>, which needs this object.</remarks>
/// <param name="contextTypes">The registered context types.</param>
/// <param name="createIncoming">Creates the incoming filters; returns null if there are none.</param>
/// <param name="createOutgoing">Creates the outgoing filters; returns null if there are none.</param>
internal sealed class CallPipeline(ContextTypes contextTypes, Func<FilterChain?> createIncoming, Func<FilterChain?> createOutgoing)
{
    private readonly Lazy<FilterChain?> _incoming = new(createIncoming);
    private readonly Lazy<FilterChain?> _outgoing = new(createOutgoing);
    private IMeshSendFilter[]? _sendFilters;

    public static CallPipeline Empty { get; } = new(ContextTypes.None, static () => null, static () => null);

    public ContextTypes ContextTypes => contextTypes;

    public FilterChain? Incoming => _incoming.Value;

    public FilterChain? Outgoing => _outgoing.Value;

    /// <summary>Whether <c>[Authorize]</c> is enforced.</summary>
    public bool Authorizes { get; init; }

    /// <summary>Returns the filters of both directions that check messages, events and subscriptions.</summary>
    public IMeshSendFilter[] GetSendFilters() => _sendFilters ??= [.. Incoming?.SendFilters ?? [], .. Outgoing?.SendFilters ?? []];
}
