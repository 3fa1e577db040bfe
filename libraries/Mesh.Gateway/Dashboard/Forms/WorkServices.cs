using Mesh.Administration;
using Mesh.Gateway.Dashboard.Views;
using Mesh.Keys;

namespace Mesh.Gateway.Dashboard.Forms;

/// <summary>Resolves the node's services on use, so that the gateway's containers neither start nor dispose them.</summary>
internal sealed class WorkServices(IServiceProvider node)
{
    /// <summary>Null if the node has no workflow.</summary>
    public IInstanceWork? Instances => node.GetService<IInstanceWork>();

    public BackgroundReader Reader => node.GetRequiredService<BackgroundReader>();

    public BackgroundChanger Changer => node.GetRequiredService<BackgroundChanger>();

    public WorkCountCache Counts => field ??= node.GetRequiredService<WorkCountCache>();

    public JobCanceler Canceler => node.GetRequiredService<JobCanceler>();

    public DateTimeOffset Now => node.GetRequiredService<WorkStore>().Now;

    /// <summary>A gateway without a node has its own.</summary>
    public DashboardActions Actions => LazyInitializer.EnsureInitialized(ref field, () => node.GetService<DashboardActions>() ?? new());

    public INodeQueryClient? Nodes => node.GetService<INodeQueryClient>();

    public string? FindDrainRisk(string name) => DrainRisk.Of(node, name);

    /// <summary>Returns the shared chart of ended jobs; null if the nodes have not answered yet.</summary>
    public async Task<Chart?> DrawJobsAsync(bool isFresh, CancellationToken cancellationToken)
    {
        var answers = isFresh ? await Counts.EndedJobs.CountAsync(cancellationToken) : (await Counts.EndedJobs.GetAsync(cancellationToken)).Current;
        return answers is null ? null : JobChart.Draw([.. answers], Now);
    }

    /// <summary>Returns null if the node has no store. A node that waits for its store has one, and must say that it cannot count.</summary>
    public IMeshBackground? FindBackground()
    {
        try
        {
            var hasStore = node.GetService<WorkStore>()?.IsOpen == true || node.GetService<StoreConnection>()?.WaitReason is not null;
            return hasStore ? node.GetService<IMeshBackground>() : null;
        }
        catch (ObjectDisposedException) // a page can outlive its node
        {
            return null;
        }
    }
}
