using Mesh.Configuration;
using Mesh.Membership;

namespace Mesh.Tests.Membership;

/// <content>Nodes that propose other voters, several at once.</content>
internal sealed partial class VoterChangeSimulation
{
    /// <summary>Somebody wants another voter, or one less.</summary>
    private void Change()
    {
        After(_random.NextDouble() * 8, Change);
        var own = _random.Next(Nodes);
        if (!_nodes[own].IsRunning)
        {
            return;
        }

        var node = _nodes[own];
        var (voters, other) = (node.Leases.Voters.List, Addresses[_random.Next(Nodes)]);
        var wanted = voters.Addresses.Contains(other) ? new VoterChange(null, other) : new VoterChange(other, null);
        if (wanted.NextAfter(voters) is { Addresses.Length: > 0 } next)
        {
            var attempt = new Attempt(own, node.Starts, voters, next, new(_order, $"{node.Identity}"));
            Ask(attempt, new(voters.Number, attempt.Ballot, null), voters.Addresses, attempt.Promised, () =>
            {
                if (attempt.Next is null && voters.HasMajorityIn(attempt.Promised.Keys))
                {
                    attempt.Next = _off == VoterRule.AcceptedFirst
                        ? next
                        : VoterChange.Choose(next, attempt.Promised.Values.Select(answer => answer.Accepted));
                    Propose(attempt, attempt.Next);
                }
            });
        }
    }

    private void Propose(Attempt attempt, VoterList next) => Ask(
        attempt,
        new(attempt.Voters.Number, attempt.Ballot, next),
        attempt.Voters.Addresses.Union(next.Addresses),
        attempt.Accepted,
        () =>
        {
            if (VoterChange.IsAgreed(attempt.Voters, next, [.. attempt.Accepted.Keys]))
            {
                var node = _nodes[attempt.Own];
                var before = node.Leases.Voters.List;
                node.Adopt(next, attempt.Accepted.Values.SelectMany(answer => answer.Fenced));
                OnChanged(attempt.Own, before);
            }
        });

    private void Ask(
        Attempt attempt, VoterQuestion question, IEnumerable<HostPort> voters, Dictionary<HostPort, VoterAnswer> answers, Action onAnswer)
    {
        foreach (var address in voters)
        {
            var voter = Array.IndexOf(Addresses, address);
            Send(attempt.Own, voter, () =>
            {
                var answer = _nodes[voter].Register.Answer(question);
                Send(voter, attempt.Own, () =>
                {
                    if (answer.Verdict == VoterVerdict.Agreed && _nodes[attempt.Own].Starts == attempt.Start)
                    {
                        answers[address] = answer;
                        onAnswer();
                    }
                });
            });
        }
    }

    private sealed record Attempt(int Own, int Start, VoterList Voters, VoterList Wanted, Ballot Ballot)
    {
        public Dictionary<HostPort, VoterAnswer> Promised { get; } = [];

        public Dictionary<HostPort, VoterAnswer> Accepted { get; } = [];

        public VoterList? Next { get; set; }
    }
}
