using Akka.Actor;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>An actor and its path, as a node in the tree of actors.</summary>
internal sealed record ActorTree(string Path, IActorRef Actor)
{
    /// <summary>The two roots of the tree, in display order.</summary>
    public static IReadOnlyList<ActorTree> Roots(ExtendedActorSystem system) =>
        [new("/system", system.SystemGuardian), new("/user", system.Guardian)];

    /// <summary>Finds the actor at a path.</summary>
    /// <exception cref="CommandFailedException">There is none; the message says which part of the path exists.</exception>
    public static ActorTree Find(ExtendedActorSystem system, string path)
    {
        var names = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        var roots = Roots(system);
        var found = names is [] ? null : roots.FirstOrDefault(root => root.Path == $"/{names[0]}");
        if (found is null || !path.StartsWith('/'))
        {
            var beginnings = string.Join(" or ", roots.Select(root => root.Path));
            throw new CommandFailedException($"-s is \"{path}\"; it must be a path that begins with {beginnings}.");
        }

        foreach (var name in names.Skip(1))
        {
            found = found.Child(name) ?? throw new CommandFailedException(
                $"The actor \"{path}\" does not exist: {found.Path} has no child \"{name}\"{found.Others()}.");
        }

        return found;
    }

    /// <summary>Lists this path and those below it, down to a depth: parents first, children sorted.</summary>
    public IEnumerable<string> Walk(int depth)
    {
        var left = new Stack<(ActorTree Node, int Depth)>([(this, depth)]);
        while (left.TryPop(out var next))
        {
            yield return next.Node.Path;
            if (next.Depth == 0)
            {
                continue;
            }

            foreach (var child in next.Node.Children().Reverse())
            {
                left.Push((child, next.Depth - 1));
            }
        }
    }

    // Remote actors, and actors that are stopping, show no children.
    private ActorTree[] Children() => Actor is not ActorRefWithCell cell ? [] :
    [
        .. cell.Children
            .Where(child => !child.IsNobody())
            .Select(child => new ActorTree($"{Path}/{child.Path.Name}", child))
            .OrderBy(child => child.Path, StringComparer.Ordinal),
    ];

    private ActorTree? Child(string name) => Children().FirstOrDefault(child => child.Path == $"{Path}/{name}");

    private string Others() => Children() is [_, ..] children
        ? $". Its children are {string.Join(", ", children.Take(20).Select(c => c.Actor.Path.Name))}"
        : ". It has no children";
}
