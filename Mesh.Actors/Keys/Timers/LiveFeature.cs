namespace Mesh.Keys;

/// <summary>Provides <see cref="ILocal{T}"/>, <see cref="ITimers{T}"/> and <see cref="IKeyActivation"/>.</summary>
internal sealed class LiveFeature : IKeyFeature
{
    public IEnumerable<ParameterBinding> Bindings =>
    [
        new(typeof(ILocal<>), ServiceNeeds.LiveKey, site => site.BindGeneric(BindLocal<object>)), // a live object can do anything
        new(typeof(ITimers<>), ServiceNeeds.LiveKey, site => site.BindGeneric(BindTimers<object>))
        {
            ActsOnlyThroughCommit = true,
            NamesOwnContract = true,
        },
        new(typeof(IKeyActivation), ServiceNeeds.KeepActive, _ => (in call) => LivePart.Get(call.Work)) { ActsOnlyThroughCommit = true },
    ];

    public void OnKeyDeleted(UnitOfWork work)
    {
        if (work.ActiveKey is not null)
        {
            LivePart.Get(work).OnKeyDeleted();
        }
    }

    private static ParameterFactory BindLocal<T>(ParameterSite site)
        where T : class => (in call) => LivePart.Get(call.Work).CreateLocal<T>();

    private static ParameterFactory BindTimers<T>(ParameterSite site)
        where T : class => (in call) => new RequestTimers<T>(LivePart.Get(call.Work).SetTimer, site.Contract.Json);
}
