using Mesh.Background;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>All kinds of queries.</summary>
internal static class NodeQueryKinds
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns the node's opinions of its peers.</summary>
    public static NodeQueryKind<Nothing, OpinionsAnswer> Opinions { get; } = new("opinions-1", DefaultTimeout);

    /// <summary>Returns the services that the node knows.</summary>
    public static NodeQueryKind<Nothing, ServicesAnswer> Services { get; } = new("services-1", DefaultTimeout);

    /// <summary>Returns the owners of random keys on the node's rings.</summary>
    public static NodeQueryKind<OwnersQuery, OwnersAnswer> Owners { get; } = new("owners-1", TimeSpan.FromSeconds(5));

    /// <summary>Makes the node drain, or returns its progress.</summary>
    public static NodeQueryKind<DrainQuery, DrainAnswer> Drain { get; } = new("drain-1", DefaultTimeout);

    /// <summary>Returns the node's totals since it started.</summary>
    public static NodeQueryKind<Nothing, TrafficAnswer> Traffic { get; } = new("traffic-1", DefaultTimeout);

    /// <summary>Returns the busiest keys of the node's services.</summary>
    public static NodeQueryKind<BusiestKeysQuery, BusiestKeysAnswer> Busiest { get; } = new("busiest-1", DefaultTimeout);

    /// <summary>Returns the background work that the node runs. The timeout is short, because each overview waits for it.</summary>
    public static NodeQueryKind<RunningWorkQuery, RunningWorkAnswer> RunningWork { get; } = new("running-work-1", TimeSpan.FromSeconds(1));

    /// <summary>Signals the token of a job, if the node runs that job.</summary>
    public static NodeQueryKind<CancelJobQuery, Nothing> CancelJob { get; } = new("cancel-job-1", TimeSpan.FromSeconds(1));

    /// <summary>Returns or stops an action that an operator has begun in the node's dashboard.</summary>
    public static NodeQueryKind<DashboardActionQuery, DashboardNotice> DashboardAction { get; } = new("dashboard-action-2", DefaultTimeout);

    /// <summary>Returns the one action that may carry out a form which the node's dashboard has issued.</summary>
    public static NodeQueryKind<DashboardFormClaim, DashboardFormClaim> DashboardForm { get; } = new("dashboard-form-1", DefaultTimeout);

    /// <summary>Returns the methods of a typed service.</summary>
    public static NodeQueryKind<MethodsQuery, MethodsAnswer> Methods { get; } = new("methods-1", DefaultTimeout);

    /// <summary>The same, for a user who waits for them while typing.</summary>
    public static NodeQueryKind<MethodsQuery, MethodsAnswer> MethodsToComplete { get; } = Methods with { Timeout = TimeSpan.FromMilliseconds(500) };

    /// <summary>Returns the certificates that the node uses.</summary>
    public static NodeQueryKind<Nothing, CertificatesAnswer> Certificates { get; } = new("certificates-1", DefaultTimeout);

    /// <summary>Returns whether the node reaches the store of its typed services.</summary>
    public static NodeQueryKind<Nothing, StoreAnswer> Store { get; } = new("store-1", TimeSpan.FromSeconds(1));

    /// <summary>Returns whether the node objects to another node running the suspects of a crash.</summary>
    public static NodeQueryKind<Nothing, PaceStatus> Suspects { get; } = new("suspects-1", TimeSpan.FromSeconds(1));

    /// <summary>Returns how many jobs have ended or failed on the node in each minute of the last hour.</summary>
    public static NodeQueryKind<Nothing, JobHistory> EndedJobs { get; } = new("ended-jobs-1", TimeSpan.FromSeconds(1));

    /// <summary>Makes the node read the pauses, and returns the background work that still runs there.</summary>
    public static NodeQueryKind<Nothing, PausesAnswer> Pauses { get; } = new("pauses-1", DefaultTimeout);

    /// <summary>Returns the node's voters, and has it vote on others.</summary>
    public static NodeQueryKind<VoterQuery, VoterAnswer> Voters { get; } = new("voters-1", DefaultTimeout);

    /// <summary>Returns the node's recent activity and events, and its current state.</summary>
    public static NodeQueryKind<HistoryQuery, HistoryAnswer> History { get; } = new("chronicle-1", DefaultTimeout);
}
