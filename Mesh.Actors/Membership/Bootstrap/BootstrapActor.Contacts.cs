using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <content>The contact points and their addresses, the current voters, and the handling of members' replies.</content>
internal sealed partial class BootstrapActor
{
    private readonly VoterRegister _register;
    private readonly ImmutableArray<HostPort> _seeds;
    private readonly Dictionary<HostPort, HostPort> _asWritten = []; // see AddressOf
    private Address? _databaseChecker; // see AskForDatabase
    private bool _isDatabaseKnown;

    /// <summary>The nodes to query for a cluster. Includes the seeds, since this node's list of voters may be out of date.</summary>
    private IEnumerable<HostPort> Contacts => _rules.Voters.Union(_seeds);

    /// <summary>
    /// Learns the cluster's id from the oldest member: the member that replied first may have joined
    /// another cluster before it let this node in.
    /// </summary>
    private void LearnId(Address from, ClusterId id)
    {
        if (!_isIdConfirmed && from == Oldest())
        {
            _isIdConfirmed = true;
            _host.Enter(id);
        }
    }

    /// <summary>
    /// Asks an older member that also has a database to compare the two: the voters that admitted this node may have none. Stops asking
    /// once a member has confirmed a match.
    /// </summary>
    private void AskForDatabase(MeshMember self)
    {
        if (_self.Database is not null && !_isDatabaseKnown)
        {
            var older = _cluster.State.Members
                .Where(member => member.IsOlderThan(_cluster.SelfMember))
                .Select(member => member.Address)
                .ToHashSet();
            _databaseChecker = Members.FirstOrDefault(member => member is { Status: MemberStatus.Up, Reachable: true }
                && member.Store == self.Store && older.Contains(member.Address))?.Address;
            if (_databaseChecker is { } checker)
            {
                Send(Voters.AddressOf(checker), new ClusterQuery(_self));
            }
        }
    }

    /// <summary>Handles that member's reply: this node exits if its database is a different one.</summary>
    private void LearnDatabase(BootstrapMessage answer)
    {
        if (Sender.Path.Address != _databaseChecker)
        {
            return;
        }

        _isDatabaseKnown |= answer is InCluster;
        if (answer is Refused refused)
        {
            _host.End(ExitCode.BadConfiguration, string.Join(' ', refused.Reasons));
        }
    }

    /// <summary>Adopts the current voters if they have changed.</summary>
    private void FollowVoters()
    {
        var voters = _register.Voters;
        if (_self.List != voters.Number || _self.Seeds != voters.Addresses)
        {
            _self = _self with { Seeds = voters.Addresses, List = voters.Number };
            _rules = _rules with { Voters = voters.Addresses };
            _state = _state with { Rules = _rules };
        }
    }

    private static VoterList? VotersOf(BootstrapMessage answer) => answer switch
    {
        InCluster member => member.Voters,
        ClusterAnnouncement member => member.Voters,
        InNone other => other.Voters,
        _ => null,
    };

    private void Send(HostPort node, BootstrapMessage message) =>
        Context.ActorSelection($"{ControlPlaneAddress.Of(_cluster.System.Name, AddressOf(node), _isSecure)}/user/mesh/{Name}").Tell(message);

    /// <summary>
    /// Returns a node's address as that node spells it: Akka drops messages to any other spelling, even if only letter case differs. Until
    /// the node has replied, alternates between the configured spelling and lower case.
    /// </summary>
    private HostPort AddressOf(HostPort node) =>
        _asWritten.TryGetValue(node, out var known) ? known
        : _rounds % 2 == 0 ? node with { Host = HostName.Canonical(node.Host) }
        : node;

    private void Learn(HostPort voter)
    {
        if (Contacts.Contains(voter))
        {
            _asWritten[voter] = voter;
        }
    }
}
