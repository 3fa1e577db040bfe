using System.IO.Hashing;
using System.Text;
using Mesh.Configuration;
using Mesh.Telemetry;

namespace Mesh.Membership;

/// <summary>Ends a node that was admitted at the same time as a node that it conflicts with. Not thread-safe.</summary>
/// <remarks>Applications without a conflict may form one cluster on purpose, so another application's name causes only a warning.</remarks>
/// <param name="node">The node's log.</param>
/// <param name="leave">Ends the node with an exit code and a reason.</param>
internal sealed class ApplicationMonitor(NodeContext node, Action<int, string> leave)
{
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
        var conflict = view.Members
            .Where(member => DuplicateNamePolicy.TakesPrecedence(member, self))
            .Select(member => FindOtherClusterName(self, member) ?? ApplicationConflict.Find(self, member))
            .FirstOrDefault(reason => reason is not null);
        if (conflict is not null)
        {
            leave(ExitCode.BadConfiguration, conflict);
        }
    }

    private static bool RunsOtherApplication(MeshMember self, MeshMember member) =>
        self.Application is { } own && member.Application is { } other && own != other
        && (self.ClusterName is null || self.ClusterName != member.ClusterName);

    /// <summary>Two nodes with different names can join a cluster without a name at the same time.</summary>
    private static string? FindOtherClusterName(MeshMember self, MeshMember member) =>
        self.ClusterName is { } own && member.ClusterName is { } other && own != other
            ? $"mesh.cluster.name is {own}; it must be {other}, as on the member {member.Name}. If these nodes run different applications, "
                + "give each application its own database or schema."
            : null;
}
