using Mesh.Background;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Support;

/// <summary>The components of a node's stored keys, without a cluster. The test opens the store.</summary>
internal sealed class TestKeys
{
    private static readonly RequestLimits Limits = TestOptions.Of().Requests;

    private readonly IServiceProvider _provider;

    public TestKeys(
        IStoreProvider store,
        NodeContext node,
        KeySettings settings,
        Func<MeshView> getView,
        CheckMailbox? notify = null)
    {
        var services = new ServiceCollection();
        services.AddStore();
        services.AddCommits();
        services.AddApplicationTables();
        services.AddQueries();
        services.AddCrashDetection(_ => TimeSpan.Zero);
        services.AddJobs();
        services.AddEvents(classes: [], transientTopics: []);
        services.AddNodeOutbox(classes: []);
        services.AddAdmission();
        services.AddMessages();
        services.AddJobWorkers();
        services.AddSweeps(definitions: []);

        // What a node supplies, and replacements for the components that would send requests
        _provider = services
            .AddSingleton<StatefulKeys>()
            .AddSingleton(node)
            .AddSingleton(getView)
            .AddSingleton(settings)
            .AddSingleton(new StoreConnection(new(store), node))
            .AddSingleton(new MailNotices(notify ?? (_ => Task.CompletedTask)))
            .AddSingleton(new ServiceHosts([]))
            .AddSingleton(new TypedServiceSet([]))
            .AddSingleton(_ => new MailboxNotifier(new(node.Name, Limits, decisions: 1, node.Clock, new Random(1)), Limits, node))
            .AddSingleton(CallPipeline.Empty)
            .AddSingleton(new MeshAuthorizationOptions())
            .AddSingleton(TestServices.CreatePublisher(node))
            .BuildServiceProvider();
        Handlers = Get<StatefulKeys>();
    }

    public StatefulKeys Handlers { get; }

    public StoreConnection Connection => Get<StoreConnection>();

    public StateStore Store => Connection.Store;

    public NodeContext Node => Get<NodeContext>();

    public T Get<T>()
        where T : notnull => _provider.GetRequiredService<T>();

    public MailSweep CreateSweep(NodeContext node, IReadOnlyList<string> services, Func<MeshView> getView, CheckMailbox notify) =>
        ActivatorUtilities.CreateInstance<MailSweep>(_provider, services, getView, notify, node);
}
