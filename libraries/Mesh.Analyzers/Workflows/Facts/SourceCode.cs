using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Finds the code behind the members of one project. Only code that is asked for is bound. Thread-safe.</summary>
internal sealed class SourceCode(Compilation compilation)
{
    private readonly ConcurrentDictionary<SyntaxTree, SemanticModel> _models = new();
    private readonly ConcurrentDictionary<IMethodSymbol, IOperation?> _bodies = new(SymbolEqualityComparer.Default);
    private readonly ConcurrentDictionary<IMethodSymbol, IMethodSymbol[]> _implementations = new(SymbolEqualityComparer.Default);
    private readonly Lazy<INamedTypeSymbol[]> _types = new(() => [.. FindTypes(compilation.Assembly.GlobalNamespace)]);

    public IReadOnlyList<INamedTypeSymbol> Types => _types.Value;

    public bool Declares(ISymbol symbol) => SymbolEqualityComparer.Default.Equals(symbol.ContainingAssembly, compilation.Assembly);

    /// <summary>Returns null for an abstract or automatic member, and for a member of another assembly.</summary>
    public IOperation? FindBody(IMethodSymbol method) => _bodies.GetOrAdd(method.OriginalDefinition, definition =>
        FindDeclarations(definition.PartialImplementationPart ?? definition)
            .Where(node =>
                node is not (ParameterSyntax or TypeDeclarationSyntax or AccessorDeclarationSyntax { Body: null, ExpressionBody: null }))
            .Select(Bind)
            .FirstOrDefault(body => body is not (null or IMethodBodyBaseOperation { BlockBody: null, ExpressionBody: null })));

    /// <summary>Returns the value in the declaration of a field or a property.</summary>
    public IOperation? FindInitializer(ISymbol member) => FindDeclarations(member.OriginalDefinition)
        .Select(node => (node as VariableDeclaratorSyntax)?.Initializer ?? (node as PropertyDeclarationSyntax)?.Initializer)
        .OfType<SyntaxNode>()
        .Select(node => (Bind(node) as ISymbolInitializerOperation)?.Value)
        .FirstOrDefault();

    /// <summary>Returns the values that the declaration and the constructors give to a field or a property.</summary>
    public IEnumerable<IOperation> FindInitialValues(ISymbol member)
    {
        var assigned =
            from constructor in member.ContainingType.Constructors
            from assignment in FindBody(constructor)?.Descendants().OfType<ISimpleAssignmentOperation>() ?? []
            where assignment.Target is IMemberReferenceOperation target && target.Member.IsSame(member)
            select assignment.Value;
        return FindInitializer(member) is { } initializer ? assigned.Prepend(initializer) : assigned;
    }

    /// <summary>Returns the methods that a virtual call can reach.</summary>
    /// <param name="method">The method that is called.</param>
    /// <param name="receiver">The class of the object; null if it is unknown.</param>
    public IReadOnlyList<IMethodSymbol> FindTargets(IMethodSymbol method, INamedTypeSymbol? receiver)
    {
        if (!method.IsVirtual && !method.IsAbstract && !method.IsOverride)
        {
            return [method];
        }

        if (receiver is not null)
        {
            return [FindImplementation(receiver.OriginalDefinition, method) ?? method];
        }

        if (!Declares(method) || method.ContainingType.IsContract())
        {
            return [method];
        }

        var found = _implementations.GetOrAdd(method.OriginalDefinition, definition =>
        [
            .. Types.Where(type => !type.IsAbstract)
                .Select(type => FindImplementation(type, definition))
                .OfType<IMethodSymbol>()
                .Distinct<IMethodSymbol>(SymbolEqualityComparer.Default),
        ]);

        // An interface often has implementations that a workflow never gets.
        return found.Length == 0 || (found.Length > 1 && method.ContainingType.TypeKind == TypeKind.Interface) ? [method] : found;
    }

    private static IMethodSymbol? FindImplementation(INamedTypeSymbol type, IMethodSymbol method)
    {
        if (method.ContainingType.TypeKind == TypeKind.Interface)
        {
            var declared = type.AllInterfaces.SelectMany(part => part.GetMembers(method.Name))
                .FirstOrDefault(member => member.IsSame(method));
            if (declared is null || type.FindImplementationForInterfaceMember(declared) is not IMethodSymbol implementation)
            {
                return null;
            }

            method = implementation;
        }

        return type.GetSelfAndBaseTypes()
            .SelectMany(owner => owner.GetMembers(method.Name).OfType<IMethodSymbol>())
            .FirstOrDefault(candidate => candidate.GetSelfAndOverridden().Any(overridden => overridden.IsSame(method)));
    }

    private static IEnumerable<INamedTypeSymbol> FindTypes(INamespaceOrTypeSymbol container) => container.GetMembers()
        .OfType<INamespaceOrTypeSymbol>()
        .SelectMany(member => member is INamedTypeSymbol type ? FindTypes(type).Prepend(type) : FindTypes(member));

    /// <summary>In an editor, the symbols of a referenced project also have declarations.</summary>
    private IEnumerable<SyntaxNode> FindDeclarations(ISymbol symbol) => symbol.DeclaringSyntaxReferences
        .Where(reference => compilation.ContainsSyntaxTree(reference.SyntaxTree))
        .Select(reference => reference.GetSyntax());

    private IOperation? Bind(SyntaxNode node)
    {
#pragma warning disable RS1030 // A call can lead into any file. Keeping the operations of the whole project would cost more.
        var model = _models.GetOrAdd(node.SyntaxTree, tree => compilation.GetSemanticModel(tree));
#pragma warning restore RS1030
        var operation = model.GetOperation(node);
        return (operation as IAnonymousFunctionOperation)?.Body ?? (operation as ILocalFunctionOperation)?.Body ?? operation;
    }
}
