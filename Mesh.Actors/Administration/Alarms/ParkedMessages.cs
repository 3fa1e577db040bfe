using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>Raises an alarm for each service with messages that were given up: what they were to do has not happened.</summary>
internal static class ParkedMessages
{
    public static IEnumerable<Alarm> AlarmsOf(IEnumerable<Backlog> backlog) => backlog
        .Where(one => one.Parked > 0)
        .OrderBy(one => one.Service, StringComparer.Ordinal)
        .Select(one => new Alarm(
            "messages-parked",
            one.Service,
            [],
            $"Parked messages (dead letters): messages or reminders of {one.Service} failed too often and are not retried. "
            + $"List them with \"pbm background show {one.Service} failed\", fix the cause, and run \"pbm background retry\"."));
}
