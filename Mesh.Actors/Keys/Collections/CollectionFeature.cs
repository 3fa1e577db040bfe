using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Provides <see cref="IStateMap{TKey, TValue}"/>.</summary>
internal sealed class CollectionFeature : IKeyFeature
{
    public IEnumerable<ParameterBinding> Bindings =>
    [
        new(typeof(IStateMap<,>), ServiceNeeds.Collections, site => site.BindGeneric(Bind<string, object>))
        {
            ActsOnlyThroughCommit = true,
        },
    ];

    public IEnumerable<string> Validate(ServiceParameters service) =>
        CollectionParameter.Validate(service.Class, CollectionParameter.FindAll(service), service.Json);

    public void OnStateCleared(UnitOfWork work)
    {
        if (work.Target is IKeyCollections { HasCollections: true })
        {
            CollectionPart.Get(work).Collections.ClearAll();
        }
    }

    private static ParameterFactory Bind<TKey, TValue>(ParameterSite site)
        where TKey : notnull
        where TValue : notnull
    {
        var name = GetName(site);
        var json = new ValueJson<TValue>(site.Service.Json, isStored: true);
        return (in call) => new StateMap<TKey, TValue>(CollectionPart.Get(call.Work).Collections, name, json);
    }

    /// <exception cref="InvalidOperationException">The container asks for a type that several collections have.</exception>
    private static string GetName(ParameterSite site)
    {
        if (site.Parameter is not null)
        {
            return new CollectionParameter(site.Parameter).Name;
        }

        var names = CollectionParameter.FindAll(site.Service)
            .Where(parameter => parameter.Type == site.Type)
            .Select(parameter => parameter.Name)
            .Distinct();
        return names.ToArray() is [var only] ? only : throw new InvalidOperationException(
            $"Cannot resolve {TypeNames.Of(site.Type)} from the container, because '{site.Contract.Name}' has several collections of that "
            + $"type. Give them different value types, or take them only in the constructor of {TypeNames.Of(site.Service.Class)} and do "
            + "not register that class.");
    }

    private sealed class CollectionPart(IKeyCollections key, RequestAccess access) : WorkPart
    {
        public RequestCollections Collections { get; } = key.BeginCollections(access);

        public static CollectionPart Get(UnitOfWork work) =>
            work.GetPart(static work => new CollectionPart((IKeyCollections)work.Target, work.Access));

        public override void Validate() => Collections.Committed.ThrowIfFailed();

        public override Undo Mark() => Collections.Mark();

        public override void Apply() => key.Collections = Collections.Changes;
    }
}

/// <summary>A <see cref="KeyState"/> that can have collections.</summary>
internal interface IKeyCollections
{
    /// <summary>Whether the key's service has collections.</summary>
    bool HasCollections { get; }

    /// <summary>The accepted changes that are not committed yet.</summary>
    CollectionChanges Collections { get; set; }

    /// <summary>Returns the collections for one call.</summary>
    RequestCollections BeginCollections(RequestAccess access);
}
