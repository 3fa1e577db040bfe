using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.Loader;
using Mesh.Keys;
using Mesh.TypedServices;
using Microsoft.AspNetCore.Authorization;

namespace Mesh.Gateway.Events;

/// <summary>Finds the attributes of event types by the name of their topic, which is all that an HTTP listener sends.</summary>
/// <remarks>
/// Event types are not registered, and what a service publishes shows only in its code. The catalog therefore searches the assemblies
/// that use Mesh, and the assemblies that those reference, once for each process.
/// </remarks>
internal static class EventTypeCatalog
{
    private static readonly Lazy<ILookup<string, (Type Type, Type Base)>> Members = new(() => Group(FindAssemblies().SelectMany(GetTypes)));
    private static readonly Lazy<FrozenDictionary<string, ImmutableArray<object>>> Found =
        new(() => Members.Value.ToFrozenDictionary(topic => topic.Key, ReadAttributes));

    /// <summary>The attributes of each topic whose event type has <c>[MeshTopic]</c> or an authorization attribute.</summary>
    internal static FrozenDictionary<string, ImmutableArray<object>> Attributes => Found.Value;

    /// <summary>Returns the IDs of the policies among the <see cref="Attributes"/> of a topic.</summary>
    internal static IEnumerable<byte> GetPolicies(string topic) => Members.Value[topic].SelectMany(member => EventPolicies.Of(member.Base, member.Type));

    /// <summary>Returns the types of an assembly, except those that need an assembly that is not deployed.</summary>
    internal static IEnumerable<Type> GetTypes(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException some)
        {
            return some.Types.OfType<Type>();
        }
    }

    /// <summary>If a type declares a topic's name, another type has that name only by accident, such as a service class.</summary>
    private static ILookup<string, (Type Type, Type Base)> Group(IEnumerable<Type> types)
    {
        var members =
            from type in types
            where IsCandidate(type)
            let topic = Topic.Identify(type)
            where topic.Name is not null
            group (Type: type, Base: topic.Type) by topic.Name! into topic
            let isDeclared = topic.Any(member => IsNamed(member.Base))
            from member in topic
            where !isDeclared || IsNamed(member.Base)
            select (Topic: topic.Key, Member: member);
        return members.ToLookup(entry => entry.Topic, entry => entry.Member);
    }

    /// <summary>A listener receives all event types of a topic, so it must pass the policies of the derived types too.</summary>
    private static ImmutableArray<object> ReadAttributes(IEnumerable<(Type Type, Type Base)> members) =>
    [
        .. members
            .SelectMany(member => member.Base.GetCustomAttributes(inherit: true)
                .Concat(member.Type.GetCustomAttributes(inherit: true).Where(AttributePolicy.Restricts)))
            .Distinct(),
    ];

    private static bool IsNamed(Type type) => type.IsDefined(typeof(MeshTopicAttribute), inherit: false);

    private static bool IsCandidate(Type type)
    {
        try
        {
            var isRestricted = type.IsDefined(typeof(IAuthorizeData), inherit: true)
                || type.IsDefined(typeof(IAuthorizationRequirementData), inherit: true);
            return IsNamed(type) || (isRestricted && !IsWebComponent(type));
        }
        catch (Exception exception) when (exception is IOException or TypeLoadException)
        {
            return false; // an attribute needs an assembly that is not deployed
        }
    }

    /// <summary>A page, a controller or a hub can have the same name as an event type.</summary>
    private static bool IsWebComponent(Type type) => type.BaseType is { } parent
        && (parent.Namespace?.StartsWith("Microsoft.AspNetCore.", StringComparison.Ordinal) == true || IsWebComponent(parent));

    private static HashSet<Assembly> FindAssemblies()
    {
        var found = AppDomain.CurrentDomain.GetAssemblies().Where(UsesMesh).ToHashSet();
        var pending = new Queue<Assembly>(found);
        while (pending.TryDequeue(out var assembly))
        {
            foreach (var name in assembly.GetReferencedAssemblies().Where(name => !IsFramework(name.Name)))
            {
                if (TryLoad(assembly, name) is { } referenced && !IsMesh(referenced) && found.Add(referenced) && UsesMesh(referenced))
                {
                    pending.Enqueue(referenced);
                }
            }
        }

        return found;
    }

    private static bool UsesMesh(Assembly assembly) => !assembly.IsDynamic && !IsMesh(assembly)
        && assembly.GetReferencedAssemblies().Any(name => name.Name is "Mesh.Abstractions" or "Mesh.Actors");

    private static bool IsMesh(Assembly assembly) =>
        assembly == typeof(MeshClient).Assembly || assembly == typeof(EventTypeCatalog).Assembly;

    private static bool IsFramework(string? name) => name?.Split('.')[0] is "System" or "Microsoft" or "netstandard" or "Akka";

    private static Assembly? TryLoad(Assembly user, AssemblyName name)
    {
        try
        {
            return AssemblyLoadContext.GetLoadContext(user)?.LoadFromAssemblyName(name);
        }
        catch (Exception exception) when (exception is IOException or BadImageFormatException)
        {
            return null; // the application cannot publish the types of this assembly either
        }
    }
}
