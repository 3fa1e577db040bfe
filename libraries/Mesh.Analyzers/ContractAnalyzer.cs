using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Mesh.Analyzers;

/// <summary>Reports the errors in a contract that a node would report at startup, as far as the source code shows them.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class ContractAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Rule = new(
        "MESH102", "The service contract is invalid", "{0}", "Usage", DiagnosticSeverity.Warning, isEnabledByDefault: true);

    private static readonly Regex ServiceName = new(@"\A[a-z][a-z0-9-]{0,62}\z");

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Rule];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterSymbolAction(Analyze, SymbolKind.NamedType);
    }

    private static void Analyze(SymbolAnalysisContext context)
    {
        var contract = (INamedTypeSymbol)context.Symbol;
        if (!contract.IsContract())
        {
            return;
        }

        if (contract.FindMeshAttribute("MeshServiceAttribute")!.ConstructorArguments.FirstOrDefault().Value is string name && !ServiceName.IsMatch(name))
        {
            Report(contract, $"The service name \"{name}\" is invalid. It must be 1 to 63 lowercase letters, digits and hyphens, starting with a letter.");
        }

        var members = contract.AllInterfaces.Prepend(contract).SelectMany(part => part.GetMembers()).ToArray();
        foreach (var member in members.Where(member => member is IPropertySymbol or IEventSymbol))
        {
            Report(member, $"{member.Name} is a property or an event, which a contract cannot have. Use a method instead.");
        }

        var methods = members.OfType<IMethodSymbol>().Where(method => method is { MethodKind: MethodKind.Ordinary, IsStatic: false }).ToArray();
        foreach (var method in methods)
        {
            foreach (var error in FindErrors(method))
            {
                Report(method, error);
            }
        }

        foreach (var duplicate in methods.GroupBy(GetName, StringComparer.OrdinalIgnoreCase).SelectMany(same => same.Skip(1)))
        {
            Report(duplicate, $"Two methods of {contract.Name} have the name \"{GetName(duplicate)}\". Rename one of them with [MeshMethod(\"name\")].");
        }

        // An inherited member may be declared in another assembly.
        void Report(ISymbol symbol, string message) => context.ReportDiagnostic(
            Diagnostic.Create(Rule, symbol.Locations.FirstOrDefault(location => location.IsInSource) ?? contract.Locations[0], message));
    }

    private static IEnumerable<string> FindErrors(IMethodSymbol method)
    {
        var isReadOnly = method.FindMeshAttribute("ReadOnlyAttribute") is not null;
        var isStream = method.ReturnType.Is("System.Collections.Generic", "IAsyncEnumerable");
        var isTask = method.ReturnType.Is("System.Threading.Tasks", "Task") || method.ReturnType.Is("System.Threading.Tasks", "ValueTask");
        if (method.IsGenericMethod)
        {
            yield return $"{method.Name} is generic, which a contract does not allow. Use concrete types instead.";
        }

        if (!isStream && !isTask && method.ReturnType.TypeKind != TypeKind.Error)
        {
            yield return $"{method.Name} returns {method.ReturnType}. It must return Task, Task<T>, ValueTask, ValueTask<T> or IAsyncEnumerable<T>.";
        }

        if (isStream && !isReadOnly)
        {
            yield return $"{method.Name} returns a stream, so it must have [ReadOnly].";
        }

        if (isReadOnly && method.FindMeshAttribute("OnAttribute") is not null)
        {
            yield return $"{method.Name} handles an event, so it cannot be read-only. Remove [ReadOnly].";
        }

        if (method.Parameters.Count(parameter => parameter.Type.Is("System.Threading", "CancellationToken")) > 1)
        {
            yield return $"{method.Name} has two cancellation tokens. Keep only one.";
        }

        foreach (var parameter in method.Parameters.Where(parameter => parameter.RefKind != RefKind.None || parameter.Type.IsRefLikeType))
        {
            yield return $"The parameter {parameter.Name} of {method.Name} cannot be sent to another process. Pass a value, an array or a list.";
        }

        var results = (isStream || isTask) && method.ReturnType is INamedTypeSymbol returned ? returned.TypeArguments : [];
        foreach (var type in method.Parameters.Select(parameter => parameter.Type).Concat(results))
        {
            if (type.SpecialType == SpecialType.System_Object)
            {
                yield return $"{method.Name} uses the type object, so JSON cannot restore the actual type. Use a concrete type.";
            }
            else if (type.IsTupleType)
            {
                yield return $"{method.Name} uses a tuple, whose members JSON does not serialize. Use a record.";
            }
            else if (type is INamedTypeSymbol named && named.IsContract())
            {
                yield return $"{method.Name} uses the contract {type.Name} as a value. Use MeshRef<{type.Name}> instead.";
            }
        }
    }

    private static string GetName(IMethodSymbol method)
    {
        const string Suffix = "Async";
        if (method.FindMeshAttribute("MeshMethodAttribute")?.ConstructorArguments.FirstOrDefault().Value is string name)
        {
            return name;
        }

        var hasSuffix = method.Name.Length > Suffix.Length && method.Name.EndsWith(Suffix, StringComparison.Ordinal);
        return hasSuffix ? method.Name.Substring(0, method.Name.Length - Suffix.Length) : method.Name;
    }
}
