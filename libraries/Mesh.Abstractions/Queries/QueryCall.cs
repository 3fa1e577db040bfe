using System.Collections.Immutable;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>A query, as incoming or outgoing filters see it.</summary>
internal sealed class QueryCall : MeshCall
{
    private readonly Func<QueryCall, ValueTask> _run;
    private bool _hasRun;

    /// <param name="filters">The filters.</param>
    /// <param name="target">What is queried, and by whom.</param>
    /// <param name="run">Runs the query, or sends it.</param>
    /// <param name="cancellationToken">The caller's token.</param>
    public QueryCall(FilterChain filters, QueryTarget target, Func<QueryCall, ValueTask> run, CancellationToken cancellationToken)
        : base(method: null, target.Attributes, arguments: [])
    {
        (Filters, _run, CancellationToken) = (filters, run, cancellationToken);
        (Kind, Service, Key, IsExternal) = (MeshCallKind.Query, target.Service, target.KeyPrefix, target.IsExternal);
    }

    /// <summary>The types that filters can add to the context; null for an incoming query.</summary>
    public Func<ContextTypes>? GetContextTypes { get; init; }

    public RequestContext? Context { get; set; }

    private protected override FilterChain Filters { get; }

    public override void SetContext<T>(T value)
    {
        if (GetContextTypes is null)
        {
            base.SetContext(value);
        }

        Context = GetContextTypes!().Get<T>().AddTo(Context, value);
    }

    /// <summary>Runs the filters and the query.</summary>
    /// <exception cref="MeshException">A filter has refused the query, or has not continued the call.</exception>
    public async ValueTask FilterAsync()
    {
        await RunAsync().ConfigureAwait(false);
        if (!_hasRun)
        {
            throw MeshException.Forbidden($"A filter did not allow this query of '{Service}'.");
        }
    }

    internal override async ValueTask InvokeTargetAsync()
    {
        await _run(this).ConfigureAwait(false);
        _hasRun = true;
    }
}

/// <summary>What the filters know of a query.</summary>
internal readonly record struct QueryTarget(string Service, string KeyPrefix, ImmutableArray<object> Attributes, bool IsExternal);
