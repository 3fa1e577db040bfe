using System.Reflection;
using Akka.Actor;
using Akka.Dispatch.SysMsg;

namespace Mesh.Transport;

/// <summary>Decides which types can be listed in <see cref="MeshBuilder.AllowMessages"/>, and which can be part of a message.</summary>
internal static class MessageTypeRules
{
    private static readonly string[] FrameworkPrefixes = ["System.", "Microsoft.AspNetCore.", "Microsoft.Extensions.", "FSharp.Core.", "Newtonsoft."];

    /// <summary>Returns a type's implementations or subclasses in its own assembly. A type of .NET or Akka.NET has none.</summary>
    public static IEnumerable<Type> FindSubtypes(Type type) => type.IsSealed || IsFramework(type.Assembly)
        ? []
        : GetLoadableTypes(type.Assembly).Where(other => other != type && type.IsAssignableFrom(other) && !other.ContainsGenericParameters
            && !other.IsAssignableTo(typeof(INoSerializationVerificationNeeded)));

    /// <summary>Returns why a type cannot be an entry of the list, with the remedy, or null if it can.</summary>
    public static string? ValidateEntry(Type type)
    {
        if (type.ContainsGenericParameters)
        {
            return "it is an open generic type. List the type with its type arguments, such as typeof(Envelope<Order>).";
        }

        if (FindDanger(type) is { } danger)
        {
            return $"it {danger}. Remove the entry, and send a message class that contains only data.";
        }

        if (type == typeof(object) || (type.IsAbstract && IsFramework(type.Assembly)))
        {
            return "it is a base type of .NET or Akka.NET. List your message classes, or an interface of your own that they implement.";
        }

        return type.IsAbstract && FindSubtypes(type).All(subtype => subtype.IsAbstract)
            ? "its assembly has no message class that implements it. List the classes themselves. For nested classes, pass GetNestedTypes()."
            : null;
    }

    /// <summary>Returns why no message may contain a value of a type, or null if the type is data.</summary>
    public static string? FindDanger(Type type)
    {
        if (IsAny(type, typeof(ICustomAttributeProvider), typeof(Delegate), typeof(Props), typeof(ActorBase)))
        {
            return "would let the sender choose a type or code";
        }

        if (IsAny(type, typeof(IPossiblyHarmful), typeof(ISystemMessage), typeof(Kill), typeof(ActorSelectionMessage)))
        {
            return "would let the sender stop or control actors";
        }

        var isResource = IsFramework(type.Assembly) && IsAny(type, typeof(IDisposable), typeof(FileSystemInfo), typeof(DriveInfo));
        if (isResource || type.IsPointer || type.IsFunctionPointer || type.IsByRef || type.IsByRefLike || type == typeof(void))
        {
            return "has a meaning only in its own process";
        }

        return TypeKey.Create(type) is null ? "has generic arguments that are nested too deeply" : null;
    }

    private static bool IsAny(Type type, params Type[] bases) => bases.Any(type.IsAssignableTo);

    /// <summary>The name does not identify Akka.NET's assemblies, because the names of many applications begin with "Akka.".</summary>
    private static bool IsFramework(Assembly assembly)
    {
        var name = $"{assembly.GetName().Name}.";
        return FrameworkPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal))
            || (name.StartsWith("Akka.", StringComparison.Ordinal) && GetCompany(assembly) == GetCompany(typeof(ActorSystem).Assembly));
    }

    private static string? GetCompany(Assembly assembly) => assembly.GetCustomAttribute<AssemblyCompanyAttribute>()?.Company;

    private static IEnumerable<Type> GetLoadableTypes(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException exception)
        {
            return exception.Types.OfType<Type>();
        }
    }
}
