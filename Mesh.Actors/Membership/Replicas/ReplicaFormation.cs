using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Storage;

namespace Mesh.Membership;

/// <summary>
/// Decides whether a replica that is in no cluster joins one, forms one or waits. Immutable: methods return the next state. Times are
/// monotonic.
/// </summary>
/// <remarks>A wrong decision forms a second cluster. That costs a restart later, but no answer is wrong because of it.</remarks>
/// <param name="Safeguards">Only tests switch safeguards off.</param>
internal sealed record ReplicaFormation(Safeguards Safeguards)
{
    /// <summary>How long other nodes need to see a new row, and to trust its certificate.</summary>
    public static readonly TimeSpan NoticeTime = TimeSpan.FromSeconds(1);

    /// <summary>How long the rows of stopped nodes delay a start.</summary>
    public static readonly TimeSpan WaitForStoppedNodes = TimeSpan.FromSeconds(5);

    /// <summary>How long a node waits for an answer from a node that writes its row. Containers with little CPU time can be that slow.</summary>
    public static readonly TimeSpan WaitForRunningNodes = TimeSpan.FromSeconds(20);

    /// <summary>How many nodes of each cluster a node asks until one answers, and how many nodes without a cluster.</summary>
    private const int ContactsPerCluster = 3;

    /// <summary>The recent answer of each address.</summary>
    private ImmutableDictionary<string, (BootstrapMessage Message, TimeSpan At)> Answers { get; init; } =
        ImmutableDictionary<string, (BootstrapMessage, TimeSpan)>.Empty;

    /// <summary>Since when this node has been asking without an answer from a node ahead; null while it cannot ask.</summary>
    private TimeSpan? UnansweredSince { get; init; }

    /// <summary>The IDs of the contacts in the first listing, if any. Only these nodes can have missed this node's row.</summary>
    private ImmutableHashSet<string>? FirstContacts { get; init; }

    /// <summary>Whether this node has seen the table fail. After a failover, the rows of running nodes may be missing.</summary>
    private bool HasTableFailed { get; init; }

    /// <summary>Returns whether a node may send queries: other nodes have had time to see its row.</summary>
    public static bool MayAsk(NodeListing? listing) => listing?.ReadableFor >= NoticeTime;

    /// <summary>Returns the nodes to ask: a few while those answer, and all before this node could form a cluster itself.</summary>
    /// <remarks>If all waiting nodes asked each other, their TLS handshakes would grow with the square of their number.</remarks>
    public IEnumerable<NodeRow> ChooseContacts(NodeListing listing, TimeSpan now)
    {
        NodeRow[] running = [.. listing.ContactsAhead.Where(NodeListing.IsLive)];
        if (running.Length == 0 || now - UnansweredSince >= WaitForRunningNodes / 2)
        {
            return listing.Contacts;
        }

        NodeRow[] answering = [.. running.Where(row => GetAnswer(row) is not null).Take(1)];
        return running.GroupBy(row => row.Cluster)
            .Where(cluster => cluster.Key is not null || answering.Length == 0)
            .SelectMany(cluster => cluster.Take(answering.Length == 0 ? ContactsPerCluster : 1))
            .Concat(answering);
    }

    /// <summary>Records an answer.</summary>
    public ReplicaFormation Receive(HostPort from, BootstrapMessage answer, TimeSpan now) =>
        this with { Answers = Answers.SetItem(from.ToString(), (answer, now)) };

    /// <summary>Forgets old answers, and measures how long the nodes ahead have been silent. Call it before <see cref="Decide"/>.</summary>
    public ReplicaFormation Observe(NodeListing? listing, string? tableError, TimeSpan now)
    {
        var answers = Answers.RemoveRange(Answers.Where(answer => now - answer.Value.At > BootstrapState.Fresh).Select(answer => answer.Key));
        var next = this with
        {
            Answers = answers,
            FirstContacts = FirstContacts ?? listing?.Contacts.Select(row => row.Id).ToImmutableHashSet(),
            HasTableFailed = HasTableFailed || tableError is not null,
        };
        if (!MayAsk(listing) && !next.IsAlone(listing))
        {
            return next with { UnansweredSince = null };
        }

        var lastAnswer = listing!.ContactsAhead.Max(row => answers.TryGetValue(row.Address, out var answer) ? answer.At : (TimeSpan?)null);
        var since = UnansweredSince ?? now;
        return next with { UnansweredSince = lastAnswer > since ? lastAnswer : since };
    }

    /// <summary>Returns what to do next.</summary>
    /// <param name="listing">The node table; null if it has not been read recently.</param>
    /// <param name="tableError">Why the table could not be read; null if no attempt has failed.</param>
    /// <param name="now">The current time.</param>
    public BootstrapDecision Decide(NodeListing? listing, string? tableError, TimeSpan now)
    {
        if (Answers.Values.Select(answer => answer.Message).OfType<Refused>().FirstOrDefault(refusal => refusal.ByMember) is { } refused)
        {
            return new BootstrapDecision.IsRefused(refused.Reasons);
        }

        if (listing is null || UnansweredSince is not { } unansweredSince)
        {
            return new BootstrapDecision.Waits(tableError is null
                ? "this node is registering in the table mesh_node"
                : $"the table mesh_node cannot be used: {tableError.TrimEnd('.')}");
        }

        if (FindOffer(listing) is { } offer)
        {
            return offer;
        }

        if (Safeguards.IsOn(Safeguard.WaitForNodesAhead)
            && FindReasonToWait([.. listing.ContactsAhead], now - unansweredSince) is { } reason)
        {
            return new BootstrapDecision.Waits(reason);
        }

        if (Safeguards.IsOn(Safeguard.AskSimultaneousNodes) && now - unansweredSince < WaitForStoppedNodes && MayHaveFormed(listing))
        {
            return new BootstrapDecision.Waits("a node that started at the same time has not answered yet");
        }

        // A row with this node's address is that of an earlier process, or of a node on another machine. Only the latter keeps its row live.
        if (now - unansweredSince < WaitForRunningNodes
            && listing.RivalsAhead.Any(row => row.Address == listing.Self.Address && row.Age < NodeListing.RecentFor))
        {
            return new BootstrapDecision.Waits("the table mesh_node lists a node with this address and another cluster name or application, which may be running");
        }

        if (listing.RivalsAhead.FirstOrDefault(NodeListing.IsLive) is { } other) // a second cluster would run that cluster's stored work
        {
            return new BootstrapDecision.IsRefused(
            [
                ApplicationConflict.Find(listing.Self, other)
                ?? $"mesh.cluster.name is {listing.Self.ClusterName}; it must be {other.ClusterName}, as on the node {other.Id} at {other.Address}, "
                + "which uses the same database. If these nodes belong to different applications or environments, give each of them its own "
                + "database or schema.",
            ]);
        }

        return new BootstrapDecision.Forms();
    }

    /// <summary>Returns whether no other node needs time to see this node's row.</summary>
    /// <remarks>Each node writes its row before it reads the table, so at most one of two nodes finds itself alone.</remarks>
    private bool IsAlone(NodeListing? listing) =>
        listing is not null && !HasTableFailed && FirstContacts is { IsEmpty: true }
        && !listing.Contacts.Any() && listing.Rows.Any(row => row.Id == listing.Self.Id);

    /// <summary>Returns whether a younger node may have found itself alone, and may have formed a cluster that its row lacks.</summary>
    /// <remarks>
    /// A row gets its time before its commit, so the older of two rows can become visible last. An answer rules that cluster out: a node
    /// answers only nodes whose rows it has seen, and does not answer while it forms a cluster.
    /// </remarks>
    private bool MayHaveFormed(NodeListing listing) =>
        listing.Contacts.Except(listing.ContactsAhead).Any(row => FirstContacts!.Contains(row.Id) && GetAnswer(row) is null or Wait);

    /// <summary>Returns a member that admits this node, unless a larger cluster has told this node to wait.</summary>
    private BootstrapDecision.Joins? FindOffer(NodeListing listing)
    {
        var bySize = Sides.GetClusters(listing).SelectMany(cluster => cluster).Union(listing.Contacts);
        string? awaited = null;
        foreach (var row in bySize)
        {
            awaited ??= GetAnswer(row) is Wait ? row.Cluster : null;
            if (awaited is not null && row.Cluster != awaited)
            {
                continue;
            }

            if (GetAnswer(row) is InCluster answer && NodeRows.ParseAddress(row) is { } address)
            {
                return new(address, answer.Status.Id);
            }
        }

        return null;
    }

    private string? FindReasonToWait(NodeRow[] ahead, TimeSpan unansweredFor)
    {
        var isRunning = ahead.Any(NodeListing.IsLive);
        if (ahead.Length == 0 || unansweredFor >= (isRunning ? WaitForRunningNodes : WaitForStoppedNodes))
        {
            return null;
        }

        if (ahead.Select(GetAnswer).OfType<Wait>().FirstOrDefault() is { } wait)
        {
            return wait.Reason;
        }

        if (ahead.Any(row => GetAnswer(row) is not null))
        {
            return "an older node is about to form or join a cluster";
        }

        var addresses = string.Join(", ", ahead.Take(3).Select(row => row.Address)) + (ahead.Length > 3 ? " and others" : "");
        return $"the nodes at {addresses} are listed in the table mesh_node, but have not answered yet";
    }

    private BootstrapMessage? GetAnswer(NodeRow row) => Answers.TryGetValue(row.Address, out var answer) ? answer.Message : null;
}
