using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Storage.Memory;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.AkkaJournal;

/// <summary>Provides <see cref="IAkkaJournal"/> to the services that <c>AddJournal</c> has named.</summary>
internal sealed class JournalFeature(MeshBuilder mesh) : IKeyFeature, IMeshExtension
{
    /// <summary>The arguments of <c>AddJournal</c> by contract. The ID of the default plugin is empty.</summary>
    public Dictionary<Type, (Func<string, string> GetPersistenceId, string PluginId)> Services { get; } = [];

    /// <summary>A key reads the end of its journal in the same way as a collection, so a failed read is the store's fault, and not the method's.</summary>
    public IEnumerable<ParameterBinding> Bindings => [new(typeof(IAkkaJournal), ServiceNeeds.Collections, Bind) { ActsOnlyThroughCommit = true }];

    public void AddTo(IServiceCollection services, Deployment deployment, MeshOptions options)
    {
        // Only a node that offers a service opens its journal.
        var offered = mesh.Typed.Select(service => service.Contract.Type);
        string[] pluginIds = [.. offered.Where(Services.ContainsKey).Select(type => Services[type].PluginId).Distinct()];
        if (pluginIds.Length > 0 && options.State.Provider is not (MemoryStoreProvider or { SupportsApplicationTables: true }))
        {
            throw JournalStartup.Refuse($"the state store is not PostgreSQL. Use the journal's database: set {StoreSettings.Postgres}.");
        }

        services.AddSingleton(provider => new JournalStartup(pluginIds, provider));
        services.AddSingleton<IStartupStep>(provider => provider.GetRequiredService<JournalStartup>());
    }

    public string? CheckRegistrations(ServiceParameters service, IServiceProvider services) =>
        service.All.Any(parameter => parameter.ParameterType == typeof(IAkkaJournal)) && !Services.Keys.Any(service.Class.IsAssignableTo)
            ? DescribeMissingJournal(service)
            : null;

    public void OnStateCleared(UnitOfWork work) => work.FindPart<JournalPart>()?.OnStateCleared();

    private static string DescribeMissingJournal(ServiceParameters service) =>
        $"{service.Class.Name} takes IAkkaJournal, but its keys have no persistence ID. Call mesh.AddJournal for its contract.";

    private ParameterFactory Bind(ParameterSite site) => (in call) =>
    {
        if (!Services.TryGetValue(site.Contract.Type, out var service))
        {
            throw new InvalidOperationException(DescribeMissingJournal(site.Service));
        }

        var journal = site.Services.GetRequiredService<JournalStartup>().GetLink(service.PluginId);
        return JournalPart.Get(call.Work).Use(journal, service.GetPersistenceId);
    };
}
