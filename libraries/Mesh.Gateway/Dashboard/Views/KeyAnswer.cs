using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Primitives;
using Mesh.Routing;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>Where requests for a key go at present, and why; or why that can't be determined.</summary>
/// <param name="Fault">What is wrong with the question; null when there is an answer.</param>
/// <param name="Service">The service in question.</param>
/// <param name="Key">The key in question.</param>
/// <param name="Owner">The node that owns the key.</param>
/// <param name="Chosen">The node that requests go to at present.</param>
/// <param name="Rule">The rule for this choice, in words.</param>
/// <param name="Else">Where requests go if that node fails.</param>
/// <param name="Position">The key's position on the ring, 16 hex digits.</param>
/// <param name="Around">The position as a part of the ring.</param>
/// <param name="Policy">The policy and affinity in effect.</param>
/// <param name="Preference">The owner and its successors.</param>
/// <param name="Mark">Where the key is in the drawing of the ring.</param>
public sealed record KeyAnswer(
    string? Fault,
    string Service,
    string Key,
    string Owner,
    string Chosen,
    string Rule,
    string Else,
    string Position,
    string Around,
    string Policy,
    ImmutableArray<KeyCandidate> Preference,
    KeyMark? Mark)
{
    private const int MaxCandidates = 10;

    /// <summary>Why a request would get no answer now; null if nothing is known to prevent an answer.</summary>
    public string? Obstacle { get; init; }

    /// <summary>Computes the answer with the same function that routes requests.</summary>
    internal static KeyAnswer Of(IMeshState state, string service, string key)
    {
        if (RequestKey.FaultOf(key) is { } fault)
        {
            return Refused(service, key, $"{char.ToUpperInvariant(fault[0])}{fault[1..]}");
        }

        if (state.Explain(service, key) is not { } route || !state.View.Services.TryGetValue(service, out var view))
        {
            return Refused(service, key, ServiceNames.Unknown(service, state));
        }

        return new(
            null,
            service,
            key,
            route.Owner,
            route.Chosen,
            route.Rule,
            ElseTo(route),
            RingDocument.Hex(route.Position),
            Figures.Percent(route.Position / Math.Pow(2, 64)),
            $"{route.Policy}, affinity {route.Affinity}",
            [.. route.PreferenceList.Take(MaxCandidates).Select((one, place) => KeyCandidate.Of(one, place, route.Chosen))],
            RingGeometry.MarkOf(route.Position, view.Ring))
        {
            Obstacle = route.Obstacle,
        };
    }

    private static KeyAnswer Refused(string service, string key, string fault) =>
        new(fault, service, key, "", "", "", "", "", "", "", [], null);

    private static string ElseTo(RouteExplanation route) => route.Next is { } next
        ? string.Join(", then ", [next, .. route.Then])
        : route.Affinity == "strict"
            ? "none while the owner answers; stored keys move if it is silent, and keys in memory wait until it is removed"
            : "none: there is no other candidate";
}

/// <summary>One node of a preference list.</summary>
/// <param name="Place">Its rank in the list, in words.</param>
/// <param name="Node">Its name.</param>
/// <param name="IsChosen">Whether requests go to it at present.</param>
/// <param name="State">Its state, as seen by the node that serves the page.</param>
/// <param name="Tone">The severity of that state.</param>
/// <param name="InFlight">Number of requests sent to it that have no answer yet.</param>
/// <param name="RoundTrip">The round trip to it.</param>
public sealed record KeyCandidate(string Place, string Node, bool IsChosen, string State, Tone Tone, int InFlight, string RoundTrip)
{
    internal static KeyCandidate Of(RouteCandidate candidate, int place, string chosen) => new(
        place switch { 0 => "owner", 1 => "1st successor", 2 => "2nd successor", 3 => "3rd successor", _ => $"{place}th successor" },
        candidate.Node,
        candidate.Node == chosen,
        candidate.Suspicion.IsSuspect ? $"suspect: {EnumNames.Of(candidate.Suspicion.Cause)}"
            : candidate.Ejected ? "ejected: keeps failing"
            : candidate.Draining ? "draining"
            : candidate.KeyShare < 1 ? $"warming up: {Figures.Percent(candidate.KeyShare)} of its keys"
            : candidate.Suspicion.State == FailureDetection.SuspicionState.Unlinked ? "not linked yet" : "healthy",
        candidate.Suspicion.IsSuspect || candidate.Ejected ? Tone.Doubtful
            : candidate.Draining || candidate.KeyShare < 1 ? Tone.Passing : Tone.Well,
        candidate.InFlight,
        Figures.Time(candidate.RoundTrip));
}
