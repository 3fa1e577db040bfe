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

    /// <summary>Returns a chain with only the filters of one type.</summary>
    public FilterChain Select<T>() => new([.. filters.Where(filter => filter is T)], createScope) { Json = Json };

    public (IServiceProvider Services, IAsyncDisposable Scope) CreateScope() => createScope();
}
