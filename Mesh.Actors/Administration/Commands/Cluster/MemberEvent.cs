using Akka.Cluster;
using Mesh.Inspection;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>A change of a member, or its presence when the feed starts.</summary>
/// <param name="Time">When this node learned of it.</param>
/// <param name="Event"><c>present</c>, a status, <c>unreachable</c> or <c>reachable</c>.</param>
/// <param name="Member">The member after the change.</param>
/// <param name="Unreachable">Whether any member finds it unreachable after the change.</param>
internal sealed record MemberEvent(DateTimeOffset Time, string Event, Member Member, bool Unreachable)
{
    private const int EventWidth = 12;

    /// <summary>Formats time and event, followed by the member as in <c>cluster show</c>.</summary>
    public Output ToOutput()
    {
        var document = MemberLine.DocumentOf(Member, Unreachable);
        document.Insert(0, "event", Event);
        document.Insert(0, "time", UtcText.Iso(Time));
        return new(document, [MemberLine.Of(Member, Unreachable, new($"{UtcText.Clock(Time)} ", Tone.Faint), Event.PadRight(EventWidth))]);
    }
}
