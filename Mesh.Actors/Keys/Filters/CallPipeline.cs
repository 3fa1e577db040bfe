using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The filters and the context types of a node. Thread-safe.</summary>
/// <remarks>Filters are created on first use, because their constructors can take <see cref="IMesh"/>, which needs this object.</remarks>
/// <param name="contextTypes">The registered context types.</param>
/// <param name="createIncoming">Creates the incoming filters; returns null if there are none.</param>
/// <param name="createOutgoing">Creates the outgoing filters; returns null if there are none.</param>
/// <param name="createAuthorization">Creates the filter that evaluates <c>[Authorize]</c>.</param>
internal sealed class CallPipeline(
    ContextTypes contextTypes, Func<FilterChain?> createIncoming, Func<FilterChain?> createOutgoing, Func<FilterChain> createAuthorization)
{
    private readonly Lazy<FilterChain?> _incoming = new(createIncoming);
    private readonly Lazy<FilterChain?> _outgoing = new(createOutgoing);
    private readonly Lazy<FilterChain> _authorization = new(createAuthorization);
    private FilterChain? _protected;
    private IMeshSendFilter[]? _sendFilters;

    public static CallPipeline Empty { get; } = new(
        ContextTypes.None,
        static () => null,
        static () => null,
        static () => throw new InvalidOperationException("Cannot evaluate [Authorize], because this process has no authorization services."));

    public ContextTypes ContextTypes => contextTypes;

    /// <summary>The application's incoming filters. To run a call, use <see cref="GetIncoming"/>, which adds the authorization.</summary>
    public FilterChain? Incoming => _incoming.Value;

    public FilterChain? Outgoing => _outgoing.Value;

    /// <summary>Evaluates <c>[Authorize]</c>, and runs no other filter.</summary>
    public FilterChain Authorization => _authorization.Value;

    /// <summary>Returns the filters of an incoming call; null if there are none, so that the call can take a shorter path.</summary>
    /// <param name="isProtected">The result of <see cref="AttributePolicy.IsRequired"/> for the call's attributes.</param>
    public FilterChain? GetIncoming(bool isProtected) => isProtected ? _protected ??= Authorization.Append(Incoming) : Incoming;

    /// <summary>Returns the filters of both directions that check messages, events and subscriptions.</summary>
    public IMeshSendFilter[] GetSendFilters() => _sendFilters ??= [.. Incoming?.SendFilters ?? [], .. Outgoing?.SendFilters ?? []];
}
