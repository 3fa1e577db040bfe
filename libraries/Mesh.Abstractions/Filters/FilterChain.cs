using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>Filters that are composed into one delegate. Immutable.</summary>
/// <param name="filters">The filters, outermost first.</param>
/// <param name="createScope">Creates a dependency injection scope.</param>
internal sealed class FilterChain(IReadOnlyList<IMeshFilter> filters, Func<(IServiceProvider Services, IAsyncDisposable Scope)> createScope)
{
    /// <summary>Runs the first filter.</summary>
    public MeshCallDelegate First { get; } = filters.Reverse().Aggregate(
        (MeshCallDelegate)(static call => call.InvokeTargetAsync()),
        static (next, filter) => call => filter.InvokeAsync(call, next));

    /// <summary>The JSON options for the details of the filters' refusals; null for the default.</summary>
    public JsonSerializerOptions? Json { get; init; }

    /// <summary>The filters that also check messages, events and subscriptions.</summary>
    public IEnumerable<IMeshSendFilter> SendFilters => filters.OfType<IMeshSendFilter>();

    private IReadOnlyList<IMeshFilter> Filters => filters;

    /// <summary>Returns a chain that runs these filters, and then those of another chain.</summary>
    public FilterChain Append(FilterChain? inner) => inner is null ? this : new([.. filters, .. inner.Filters], createScope) { Json = Json };

    public (IServiceProvider Services, IAsyncDisposable Scope) CreateScope() => createScope();
}
