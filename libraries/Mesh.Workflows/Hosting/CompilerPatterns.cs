using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Mesh.Workflows;

/// <summary>Checks that a workflow's own class has the closures and state machines that Mesh reads.</summary>
internal static class CompilerPatterns
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    /// <summary>Returns why Mesh cannot read the async methods of a class; null if it can.</summary>
    public static string? FindUnknownMethod(Type workflow) => GetParts(workflow).Select(DescribeMethods).OfType<string>().FirstOrDefault();

    /// <summary>Returns why Mesh cannot copy what the lambdas of a class capture; null if it can.</summary>
    public static string? FindUnknownClosure(Type workflow)
    {
        if (GetParts(workflow).FirstOrDefault(IsUnknownClosure) is { } closure)
        {
            return $"'{closure.Name}' is not a closure of the C# compiler";
        }

        if (!ReplacesServices())
        {
            return $"the delegates of .NET {Environment.Version} have an unknown form";
        }

        return CopiesQueries() ? null : $"the LINQ queries of .NET {Environment.Version} have an unknown form";
    }

    private static string? DescribeMethods(Type type)
    {
        if (Array.Find(type.GetMethods(Declared), method => method.MethodImplementationFlags.HasFlag(MethodImplAttributes.Async)) is { } found)
        {
            return $"'{found.Name}' was compiled with runtime async";
        }

        var isForeign = type.IsAssignableTo(typeof(IAsyncStateMachine))
            ? type.GetField(RemainingCode.StateField, Declared) is null
            : type.CustomAttributes.Any(attribute => attribute.AttributeType.Namespace == "Microsoft.FSharp.Core");
        return isForeign ? $"'{type.Name}' does not come from the C# compiler" : null;
    }

    private static bool IsUnknownClosure(Type type) => type.IsClass && type.IsDefined(typeof(CompilerGeneratedAttribute))
        && !ApplicationObjects.IsClosure(type) && ApplicationObjects.GetFields(type).Length > 0
        && !type.IsAssignableTo(typeof(IAsyncStateMachine)) && !type.IsAssignableTo(typeof(IEnumerator));

    private static bool ReplacesServices()
    {
        var (service, fresh) = (new object(), new object());
        return new ServiceSubstitution([service], [fresh], _ => false).Apply(() => service)() == fresh;
    }

    private static bool CopiesQueries()
    {
        var limit = 1;
        var query = Enumerable.Range(0, 2).Where(number => number < limit);
        var count = Closures.Copy(() => query.Count());
        limit++;
        return count() < query.Count();
    }

    private static IEnumerable<Type> GetParts(Type workflow) =>
        GetWithNestedTypes(workflow).Concat(workflow.BaseType is { } parent && parent != typeof(object) ? GetParts(parent) : []);

    private static IEnumerable<Type> GetWithNestedTypes(Type type) =>
        type.GetNestedTypes(Declared).SelectMany(GetWithNestedTypes).Prepend(type);
}
