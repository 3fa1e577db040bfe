using System.Reflection;
using System.Runtime.Loader;

namespace Mesh.Hosting;

/// <summary>Finds the class named by <c>mesh.services.NAME.type</c>.</summary>
internal static class ServiceTypes
{
    internal const string Wanted =
        "the name (\"Namespace.Class, Assembly\") of an IServiceHandler or KeyedActor class that can be instantiated";

    /// <summary>Where users' assemblies are searched for, so that the ready-made node hosts them without a rebuild.</summary>
    private static readonly string[] Folders = [AppContext.BaseDirectory, ServicesFolder];

    static ServiceTypes() => AssemblyLoadContext.Default.Resolving += static (_, name) => Resolve(name);

    /// <summary>The folder for services that the program does not know.</summary>
    internal static string ServicesFolder => Path.Combine(AppContext.BaseDirectory, "services");

    /// <summary>Loads one of users' assemblies.</summary>
    internal static Assembly Load(AssemblyName name) => Assembly.Load(name);

    /// <summary>Finds a class by name, or returns why it can't be a service, worded as the middle of a sentence.</summary>
    internal static (Type? Type, string? Fault) Find(string name)
    {
        Type? type;
        try
        {
            type = Type.GetType(name, throwOnError: false);
        }
        catch (Exception fault) when (fault is IOException or BadImageFormatException or ArgumentException or TypeLoadException)
        {
            return (null, $"which cannot be loaded ({fault.Message.TrimEnd('.')})");
        }

        return type is null ? (null, "which cannot be found") : FaultOf(type) is { } why ? (null, why) : (type, null);
    }

    /// <summary>Why a class can't be a service, worded as the middle of a sentence; null when it can.</summary>
    internal static string? FaultOf(Type type)
    {
        if (!type.IsAssignableTo(typeof(IServiceHandler)) && !type.IsAssignableTo(typeof(KeyedActor)))
        {
            return "which neither implements IServiceHandler nor derives from KeyedActor";
        }

        return type is { IsClass: true, IsAbstract: false, ContainsGenericParameters: false }
            && type.GetConstructors().Length > 0
            ? null
            : "which is abstract, is generic or has no public constructor";
    }

    private static Assembly? Resolve(AssemblyName name) => Folders
        .Select(folder => Path.Combine(folder, name.Name + ".dll"))
        .Where(File.Exists)
        .Select(AssemblyLoadContext.Default.LoadFromAssemblyPath)
        .FirstOrDefault();
}
