using System.IO.Hashing;
using System.Text;
using Mesh.Configuration;
using Mesh.Telemetry;

namespace Mesh.Membership;

/// <summary>Reports members that seem to run an unrelated application, which uses the same database by mistake. Not thread-safe.</summary>
/// <remarks>
/// Several applications may form one cluster on purpose, so another application's name causes only a warning. The alarm also needs a
/// service that the two applications implement with different classes. Equal values of <c>mesh.cluster.name</c> turn both off.
/// </remarks>
/// <param name="node">The node's log and alarms.</param>
internal sealed class ApplicationMonitor(NodeContext node)
{
    /// <summary>The alarm of a node whose cluster contains an unrelated application.</summary>
    public const string AlarmKind = "different-applications";

    private const int MaxNameLength = 100;

    private HashSet<string> _reported = [];

    /// <summary>Returns the roles with which a replica describes its application.</summary>
    /// <param name="application">The application's name.</param>
    /// <param name="services">The services that the replica offers, with the names of their classes.</param>
    public static IEnumerable<string> GetRoles(string application, IEnumerable<(string Name, string Class)> services)
    {
        var name = string.Concat(application.Take(MaxNameLength).Select(letter => IsAllowed(letter) ? letter : '-'));
        return services
            .Select(service => $"{NodeRoles.ClassPrefix}{service.Name}:{GetHash(service.Class):x8}")
            .Prepend(NodeRoles.ApplicationPrefix + name);

        static bool IsAllowed(char letter) => char.IsLetterOrDigit(letter) || letter == '.';

        static uint GetHash(string name) => XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(name));
    }

    /// <summary>Compares this node with the other members.</summary>
    public void Update(MeshView view)
    {
        if (view.Self is not { } self)
        {
            return;
        }

        MeshMember[] others = [.. view.Members.Where(member => RunsOtherApplication(self, member))];
        foreach (var member in others.DistinctBy(member => member.Application).Where(member => !_reported.Contains(member.Application!)))
        {
            node.Log.OtherApplicationJoined(member.Name, member.Application!, self.Application!);
        }

        _reported = [.. others.Select(member => member.Application!)];
        if ((FindOtherClusterName(self, view) ?? FindServiceConflict(self, others)) is not { } conflict)
        {
            node.Alarms.Clear(AlarmKind, node.Name);
            return;
        }

        var text = $"Different applications have formed one cluster: {conflict}. Calls can reach the wrong application. "
            + "Give each application its own database or schema, or set the same mesh.cluster.name if they belong together.";
        if (node.Alarms.Raise(AlarmKind, node.Name, text))
        {
            node.Log.DifferentApplications(text);
        }
    }

    private static bool RunsOtherApplication(MeshMember self, MeshMember member) =>
        self.Application is { } own && member.Application is { } other && own != other
        && (self.ClusterName is null || self.ClusterName != member.ClusterName);

    /// <summary>Two nodes with different names can join a cluster without a name at the same time.</summary>
    private static string? FindOtherClusterName(MeshMember self, MeshView view) =>
        self.ClusterName is { } own && view.Members.FirstOrDefault(member => (member.ClusterName ?? own) != own) is { } other
            ? $"mesh.cluster.name is {own} on {self.Name}, but {other.ClusterName} on {other.Name}"
            : null;

    private static string? FindServiceConflict(MeshMember self, MeshMember[] others)
    {
        var conflicts =
            from member in others
            from service in self.Services.Intersect(member.Services)
            where self.FindClassHash(service) != member.FindClassHash(service)
            select $"{self.Application} on {self.Name} and {member.Application} on {member.Name} have different classes "
                + $"for the service '{service}'";
        return conflicts.FirstOrDefault();
    }
}
